namespace NodeGroups.Values;

/// <summary>Why the application does not accept a change.</summary>
/// <param name="Reason">The text for the log.</param>
/// <param name="IsFinal">Whether the change stays out even if other settings change.</param>
internal sealed record SettingObjection(string Reason, bool IsFinal);

/// <summary>Separates the changes that the application accepts from those that it does not.</summary>
/// <param name="start">The settings that apply.</param>
/// <param name="judge">Gets accepted settings and the next ones, and returns null if it accepts those, too.</param>
internal sealed class SettingSieve(SettingSet start, Func<SettingSet, SettingSet, SettingObjection?> judge)
{
    /// <summary>Bounds the attempts of <see cref="TryAllButOne"/>.</summary>
    private const int MostToCombine = 32;

    public SettingSet Accepted { get; private set; } = start;

    /// <summary>Gets the changes that are left out.</summary>
    public Dictionary<SettingChange, SettingObjection> Rejected { get; } = [];

    public void Run(IReadOnlyList<SettingChange> changes)
    {
        // A change may need a later one, as a greater minimum needs a greater maximum. So repeat while that helps.
        SettingChange[] left = [.. changes];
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
    private void Bisect(SettingChange[] changes)
    {
        if (Try(changes) is not { } objection)
        {
            return;
        }

        if (changes is [SettingChange only])
        {
            Rejected[only] = objection;
            return;
        }

        Bisect(changes[..(changes.Length / 2)]);
        Bisect(changes[(changes.Length / 2)..]);
    }

    /// <summary>Finds changes that are valid only together, beside a wrong one.</summary>
    private bool TryAllButOne(SettingChange[] changes) => changes.Length is > 2 and <= MostToCombine
        && changes.Any(wrong => Try(Array.FindAll(changes, change => change != wrong)) is null);

    private SettingObjection? Try(SettingChange[] changes)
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
