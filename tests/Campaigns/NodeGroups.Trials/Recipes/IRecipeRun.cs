namespace NodeGroups.Trials;

/// <summary>The steps through which one recipe must do its job. Each reports a line, or throws a
/// <see cref="RecipeFailedException"/>.</summary>
internal interface IRecipeRun
{
    /// <summary>Starts the instances, in the place of released nodes if their program is given.</summary>
    Task StartAsync(string? released);

    /// <summary>Stops, kills and freezes one instance, and then kills all.</summary>
    Task DisturbAsync();

    /// <summary>Cuts one instance off, and lets a time pass. The cut stays.</summary>
    Task CutAsync(TimeSpan time);

    /// <summary>Waits until the instances are one cluster again, after the cut has been removed.</summary>
    Task RecoverAsync();
}
