namespace NodeGroups.Values;

/// <summary>Why the application does not accept a change.</summary>
/// <param name="Reason">The text for the log.</param>
/// <param name="IsVeto">Whether only a running instance can find the reason, as when a listener throws.</param>
/// <param name="Exception">What the application's code has thrown, for the log.</param>
internal sealed record SettingObjection(string Reason, bool IsVeto, Exception? Exception = null);

/// <summary>Separates the changes that the application accepts from those that it does not.</summary>
/// <param name="start">The settings that apply.</param>
/// <param name="judge">Gets accepted settings and the next ones, and returns null if it accepts those, too.</param>
internal sealed class SettingSieve(SettingSet start, Func<SettingSet, SettingSet, SettingObjection?> judge)
{
    /// <summary>Bounds the attempts of <see cref="TryAllButOne"/>.</summary>
    private const int MostToCombine = 32;

    public SettingSet Accepted { get; private set; } = start;

    /// <summary>Gets the changes that are left out.</summary>
    public Dictionary<SharedSetting, SettingObjection> Rejected { get; } = [];

    public void Run(IReadOnlyList<SharedSetting> changes)
    {
        // Most marks, and the settings of other applications, need no trial.
        SharedSetting[] left = [.. changes.Where(Accepted.IsChangedBy)];
        if (left.Length < changes.Count)
        {
            Accepted = Accepted.With(changes.Except(left));
        }

        // A change may need a later one, as a greater minimum needs a greater maximum. So repeat while that helps.
        while (left.Length > 0)
        {
            Bisect(left);
            if (Rejected.Count == left.Length && !TryAllButOne(left))
            {
                return;
            }

            left = Array.FindAll(left, Rejected.ContainsKey);
        }
    }

    /// <summary>Tries halves rather than single changes: a node that joins gets all settings at once.</summary>
    private void Bisect(SharedSetting[] changes)
    {
        if (Try(changes) is not { } objection)
        {
            return;
        }

        if (changes is [SharedSetting only])
        {
            Rejected[only] = objection;
            return;
        }

        Bisect(changes[..(changes.Length / 2)]);
        Bisect(changes[(changes.Length / 2)..]);
    }

    /// <summary>Finds changes that are valid only together, beside a wrong one.</summary>
    private bool TryAllButOne(SharedSetting[] changes) => changes.Length is > 2 and <= MostToCombine
        && changes.Any(wrong => Try(Array.FindAll(changes, change => change != wrong)) is null);

    private SettingObjection? Try(SharedSetting[] changes)
    {
        SettingSet next = Accepted.With(changes);
        SettingObjection? objection = judge(Accepted, next);
        if (objection is null)
        {
            Accepted = next;
            Array.ForEach(changes, change => Rejected.Remove(change));
        }

        return objection;
    }
}
