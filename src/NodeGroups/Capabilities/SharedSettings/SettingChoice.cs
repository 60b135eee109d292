namespace NodeGroups.Values;

/// <summary>Chooses the settings that apply, so that instances of an application arrive at the same ones, whenever they
/// started and in whatever order they received the writes. An instance serves one choice.</summary>
/// <param name="applied">The settings that apply so far.</param>
/// <param name="maps">Has the fallbacks.</param>
/// <param name="trial">Judges settings.</param>
/// <param name="vetoes">The settings that stay out without a trial.</param>
internal sealed class SettingChoice(
    SettingSet applied,
    SettingMaps maps,
    SettingTrial trial,
    IReadOnlyDictionary<SharedSetting, SettingObjection> vetoes)
{
    private SettingSet _chosen = applied;

    /// <param name="wanted">The latest write of each key.</param>
    public SettingOutcome Choose(IReadOnlyCollection<SharedSetting> wanted)
    {
        AdoptFallbacks(wanted);
        Dictionary<SharedSetting, SettingObjection> rejected = Sift(wanted);
        if (rejected.Count > 0 && TakeBackDisputed(wanted))
        {
            rejected = Sift(wanted);
        }

        return new SettingOutcome(_chosen, rejected);
    }

    /// <summary>Reaches the state of the other instances before it tries what they refuse. Otherwise a refused maximum
    /// could get in first, and keep out the minimum that the others have.</summary>
    private void AdoptFallbacks(IReadOnlyCollection<SharedSetting> wanted)
    {
        ILookup<bool, SharedSetting> hasFallback = wanted.Where(setting => !_chosen.Contains(setting))
            .ToLookup(setting => maps.KeptFor(setting).Any());
        SharedSetting[][] fallbacks = [.. hasFallback[true].Select(setting => maps.KeptFor(setting).ToArray())];

        // The latest fallback of a key may be another application's, which this one refuses, too.
        for (int rank = 0; fallbacks.Any(ofKey => ofKey.Length > rank); rank++)
        {
            IEnumerable<SharedSetting> newer = fallbacks.SelectMany(ofKey => ofKey.Skip(rank).Take(1))
                .Where(kept => kept.Entry.Stamp > (_chosen.Find(kept.Key)?.Entry.Stamp ?? 0));
            Sift([.. hasFallback[false], .. newer]);
        }
    }

    /// <summary>Of two writes that exclude each other, each instance has accepted the one that it received first. All
    /// return to the state before both, so that the earlier one wins everywhere.</summary>
    /// <returns>Whether any setting was taken back.</returns>
    private bool TakeBackDisputed(IReadOnlyCollection<SharedSetting> wanted)
    {
        SharedSetting[] earlier =
        [
            .. wanted.Where(setting => _chosen.Contains(setting) && maps.RefusalsOf(setting).Any())
                .SelectMany(setting => maps.KeptFor(setting).Take(1))
                .Where(kept => FindLastingObjection(kept) is null),
        ];
        SettingSet undisputed = _chosen.With(earlier);
        if (earlier.Length == 0 || trial.Judge(_chosen, undisputed) is not null)
        {
            return false;
        }

        _chosen = undisputed;
        return true;
    }

    /// <summary>Adds the settings that pass the trial, and returns the others.</summary>
    private Dictionary<SharedSetting, SettingObjection> Sift(IEnumerable<SharedSetting> settings)
    {
        Dictionary<SharedSetting, SettingObjection> rejected = [];
        List<SharedSetting> candidates = [];
        foreach (SharedSetting setting in SharedSetting.InOrder(settings.Where(one => !_chosen.Contains(one))))
        {
            if (FindLastingObjection(setting) is { } objection)
            {
                rejected[setting] = objection;
            }
            else
            {
                candidates.Add(setting);
            }
        }

        SettingSieve sieve = new(_chosen, trial.Judge);
        sieve.Run(candidates);
        _chosen = sieve.Accepted;
        return rejected.Concat(sieve.Rejected).ToDictionary();
    }

    private SettingObjection? FindLastingObjection(SharedSetting setting) =>
        setting.Fault is { } fault ? new SettingObjection(fault, IsVeto: false) : vetoes.GetValueOrDefault(setting);
}
