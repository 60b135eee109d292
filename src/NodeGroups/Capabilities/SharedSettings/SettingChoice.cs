namespace NodeGroups.Values;

/// <summary>Chooses which shared settings apply, so that all instances of an application reach the same result,
/// regardless of when they started and in which order the writes arrived. Create one object per choice.</summary>
/// <param name="applied">The settings that are in effect before this choice.</param>
/// <param name="maps">Supplies the fallbacks: earlier values that instances use in place of rejected writes.</param>
/// <param name="validation">Validates settings.</param>
/// <param name="vetoes">The writes that are rejected without validation, for example because they made a change
/// listener throw.</param>
internal sealed class SettingChoice(
    SettingSet applied,
    SettingMaps maps,
    SettingValidation validation,
    IReadOnlyDictionary<SharedSetting, SettingRejection> vetoes)
{
    private SettingSet _chosen = applied;

    /// <param name="wanted">The latest write of each key.</param>
    public SettingOutcome Choose(IReadOnlyCollection<SharedSetting> wanted)
    {
        AdoptFallbacks(wanted);
        Dictionary<SharedSetting, SettingRejection> rejected = ApplyValid(wanted);
        if (rejected.Count > 0 && RevertDisputed(wanted))
        {
            rejected = ApplyValid(wanted);
        }

        return new SettingOutcome(_chosen, rejected);
    }

    /// <summary>Applies the fallbacks that other instances use before validating the writes that they reject. Otherwise
    /// a rejected maximum could be accepted first, and block the minimum that the other instances use.</summary>
    private void AdoptFallbacks(IReadOnlyCollection<SharedSetting> wanted)
    {
        ILookup<bool, SharedSetting> hasFallback = wanted.Where(setting => !_chosen.Contains(setting))
            .ToLookup(setting => maps.KeptFor(setting).Any());
        SharedSetting[][] fallbacks = [.. hasFallback[true].Select(setting => maps.KeptFor(setting).ToArray())];

        // The latest fallback of a key may come from another application and be invalid here, so older fallbacks are
        // tried too.
        for (int rank = 0; fallbacks.Any(ofKey => ofKey.Length > rank); rank++)
        {
            IEnumerable<SharedSetting> newer = fallbacks.SelectMany(ofKey => ofKey.Skip(rank).Take(1))
                .Where(kept => kept.Entry.Stamp > (_chosen.Find(kept.Key)?.Entry.Stamp ?? 0));
            ApplyValid([.. hasFallback[false], .. newer]);
        }
    }

    /// <summary>Reverts accepted writes that another instance rejects. If two writes conflict, each instance has
    /// accepted whichever arrived first. All instances return to the state before both, so that the earlier write wins
    /// everywhere.</summary>
    /// <returns>Whether any setting was reverted.</returns>
    private bool RevertDisputed(IReadOnlyCollection<SharedSetting> wanted)
    {
        SharedSetting[] earlier =
        [
            .. wanted.Where(setting => _chosen.Contains(setting) && maps.RefusalsOf(setting).Any())
                .SelectMany(setting => maps.KeptFor(setting).Take(1))
                .Where(kept => FindPermanentRejection(kept) is null),
        ];
        SettingSet undisputed = _chosen.With(earlier);
        if (earlier.Length == 0 || validation.Validate(_chosen, undisputed) is not null)
        {
            return false;
        }

        _chosen = undisputed;
        return true;
    }

    /// <summary>Adds the settings that pass validation, and returns the rejected settings.</summary>
    private Dictionary<SharedSetting, SettingRejection> ApplyValid(IEnumerable<SharedSetting> settings)
    {
        Dictionary<SharedSetting, SettingRejection> rejected = [];
        List<SharedSetting> candidates = [];
        foreach (SharedSetting setting in SharedSetting.InOrder(settings.Where(one => !_chosen.Contains(one))))
        {
            if (FindPermanentRejection(setting) is { } objection)
            {
                rejected[setting] = objection;
            }
            else
            {
                candidates.Add(setting);
            }
        }

        SettingFilter filter = new(_chosen, validation.Validate);
        filter.Run(candidates);
        _chosen = filter.Accepted;
        return rejected.Concat(filter.Rejected).ToDictionary();
    }

    private SettingRejection? FindPermanentRejection(SharedSetting setting) =>
        setting.Fault is { } fault ? new SettingRejection(fault, IsVeto: false) : vetoes.GetValueOrDefault(setting);
}
