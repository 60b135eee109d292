namespace NodeGroups.Values;

/// <summary>Why the application rejects a change of a shared setting.</summary>
/// <param name="Reason">The text for the log.</param>
/// <param name="IsVeto">Whether only a running instance can detect the problem, as when a change listener throws. A
/// starting instance adopts such a rejection from the others.</param>
/// <param name="Exception">What the application's code has thrown, for the log.</param>
internal sealed record SettingRejection(string Reason, bool IsVeto, Exception? Exception = null);

/// <summary>Finds by bisection which changes of shared settings the application accepts, and which it
/// rejects.</summary>
/// <param name="start">The settings that are already accepted, to which the changes are added.</param>
/// <param name="validate">Receives the accepted settings and the candidate settings. Returns null to accept the
/// candidates.</param>
internal sealed class SettingFilter(SettingSet start, Func<SettingSet, SettingSet, SettingRejection?> validate)
{
    /// <summary>The maximum number of changes for <see cref="TryAllButOne"/>.</summary>
    private const int CombinationLimit = 32;

    public SettingSet Accepted { get; private set; } = start;

    public Dictionary<SharedSetting, SettingRejection> Rejected { get; } = [];

    public void Run(IReadOnlyList<SharedSetting> changes)
    {
        // Most tombstones, and the settings of other applications, need no validation.
        SharedSetting[] left = [.. changes.Where(Accepted.IsChangedBy)];
        if (left.Length < changes.Count)
        {
            Accepted = Accepted.With(changes.Except(left));
        }

        // A change may depend on a later change, as a greater minimum needs a greater maximum. So repeat while there is
        // progress.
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

    /// <summary>Validates halves rather than single changes, because a joining node receives all settings at
    /// once.</summary>
    private void Bisect(SharedSetting[] changes)
    {
        if (Try(changes) is not { } rejection)
        {
            return;
        }

        if (changes is [SharedSetting only])
        {
            Rejected[only] = rejection;
            return;
        }

        Bisect(changes[..(changes.Length / 2)]);
        Bisect(changes[(changes.Length / 2)..]);
    }

    /// <summary>Omits each change in turn, to find changes that are valid only together when one other change is
    /// invalid.</summary>
    private bool TryAllButOne(SharedSetting[] changes) => changes.Length is > 2 and <= CombinationLimit
        && changes.Any(wrong => Try(Array.FindAll(changes, change => change != wrong)) is null);

    private SettingRejection? Try(SharedSetting[] changes)
    {
        SettingSet next = Accepted.With(changes);
        SettingRejection? rejection = validate(Accepted, next);
        if (rejection is null)
        {
            Accepted = next;
            Array.ForEach(changes, change => Rejected.Remove(change));
        }

        return rejection;
    }
}
