namespace NodeGroups.Trials;

/// <summary>One process of <c>tests/Hosts/JobApp</c>, and what it has printed so far.</summary>
internal sealed record JobInstance(InstanceSettings Settings, DateTimeOffset LaunchedAt, RecipeInstance Process)
{
    public DateTimeOffset? ReadyAt => Journal["ready"].FirstOrDefault()?.At;

    public string? Id => Journal["node"].FirstOrDefault()?.Subject;

    public bool HasEverWorked => Journal["working"].Any();

    public bool HasEverRested => Journal["resting"].Any();

    public bool IsWorking => Journal["working"].Count() > Journal["resting"].Count();

    public bool HasAlwaysBeenAlone => Journal["members"].All(static view => view.Number == 1);

    /// <summary>Gets the type and the message of the exception that has ended its host.</summary>
    public string? Error =>
        Process.Log.FirstOrDefault(static line => line.StartsWith("error: ", StringComparison.Ordinal));

    private InstanceJournal Journal => new(Process);

    public bool Lists(JobInstance other) => Journal["members"].LastOrDefault() is { } view && Contains(view, other);

    public bool HasEverListed(JobInstance other) => Journal["members"].Any(view => Contains(view, other));

    public override string ToString() => Process.Name;

    private static bool Contains(InstanceJournal.Entry view, JobInstance member) =>
        view.Subject.Split(',').Contains(member.Id);
}
