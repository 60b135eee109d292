using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Values;

/// <summary>Brings the map's entries into the configuration, except those that would break the application. The key of
/// such an entry keeps the setting that it had. Not thread-safe.</summary>
internal sealed class SettingIntake(
    SharedSections sections,
    SharedSettingsProvider provider,
    Func<List<OptionsFailure>> trial,
    ValueReport report,
    TimeProvider time)
{
    private readonly RateLimitedLog _lines = new(time, count => ValueLog.Suppressed(report.Logger, count));
    private Dictionary<ValueEntry, SharedSetting> _read = [];
    private Dictionary<SettingChange, SettingObjection> _rejected = [];
    private SettingSet _applied = new([]);

    /// <param name="entries">All values of the map.</param>
    public SettingOutcome Apply(ValueEntry[] entries)
    {
        _read = entries.ToDictionary(static entry => entry, entry => _read.GetValueOrDefault(entry) ?? Read(entry));
        List<SettingChange> changes =
            _applied.FindChanges(_read.Values.Where(static one => one.Paths.Count > 0 || one.Fault is not null));

        Dictionary<SettingChange, SettingObjection> rejected = [];
        foreach (SettingChange change in changes)
        {
            if (change.Setting?.Fault is { } fault)
            {
                rejected[change] = new SettingObjection(fault, IsFinal: true);
            }
            else if (_rejected.GetValueOrDefault(change) is { IsFinal: true } earlier)
            {
                rejected[change] = earlier;
            }
        }

        if (changes.Count > rejected.Count)
        {
            // Reload even if no change passes: options that read another's monitor may have filled it in the trial.
            SettingSet tested = Sift(TestOptions);
            _applied = Reload(_applied, tested) is null
                ? tested
                : Sift((accepted, next) => TestOptions(accepted, next) ?? Reload(accepted, next));
        }

        Report(rejected);
        return new SettingOutcome(sections, _read, rejected);

        SettingSet Sift(Func<SettingSet, SettingSet, SettingObjection?> judge)
        {
            SettingSieve sieve = new(_applied, judge);
            sieve.Run(changes.FindAll(change => !rejected.ContainsKey(change)));
            foreach ((SettingChange change, SettingObjection objection) in sieve.Rejected)
            {
                rejected[change] = objection;
            }

            return sieve.Accepted;
        }
    }

    private SharedSetting Read(ValueEntry entry)
    {
        SharedSetting setting = new(entry, sections);
        if (setting.ForeignPath is { } path && _lines.TryAcquire())
        {
            SharedSettingsLog.Foreign(report.Logger, PrintableText.From(path), sections.ToString());
        }

        return setting;
    }

    /// <summary>Objects if options or flags fail that did not fail in the same way before.</summary>
    private SettingObjection? TestOptions(SettingSet accepted, SettingSet next)
    {
        List<OptionsFailure> failures = FindFailures(next);
        if (failures.Count == 0)
        {
            return null;
        }

        List<OptionsFailure> before = FindFailures(accepted);
        failures.RemoveAll(before.Contains);
        if (failures.Count > 0 && before.Count > 0)
        {
            // A reason that differs each time, as one with the time in it, would keep all settings out.
            foreach (OptionsFailure unsteady in before.Except(FindFailures(accepted)))
            {
                failures.RemoveAll(failure => (failure.Type, failure.Name) == (unsteady.Type, unsteady.Name));
            }
        }

        return failures is [OptionsFailure first, ..] ? new SettingObjection(first.Reason, IsFinal: false) : null;
    }

    private List<OptionsFailure> FindFailures(SettingSet settings) => provider.Pretend(settings.Data, trial);

    /// <summary>Publishes settings, and takes them back if a listener throws because of them.</summary>
    private SettingObjection? Reload(SettingSet accepted, SettingSet next)
    {
        if (provider.Publish(next.Data) is not { } exception)
        {
            return null;
        }

        if (provider.Publish(accepted.Data) is null)
        {
            // Final, because each further attempt would show the value to the application again.
            return new SettingObjection(ExceptionText.Describe(exception), IsFinal: true);
        }

        _ = provider.Publish(next.Data);
        if (_lines.TryAcquire())
        {
            SharedSettingsLog.ReloadFails(report.Logger, PrintableText.From(ExceptionText.Describe(exception)));
        }

        return null;
    }

    private void Report(Dictionary<SettingChange, SettingObjection> rejected)
    {
        foreach ((SettingChange change, SettingObjection objection) in rejected)
        {
            if (_rejected.ContainsKey(change))
            {
                continue;
            }

            report.OnRefused(ValueRefusal.Setting);
            if (_lines.TryAcquire())
            {
                SharedSettingsLog.Rejected(
                    report.Logger,
                    change.Setting is null ? "removal" : "value",
                    PrintableText.From(change.Key),
                    PrintableText.From(objection.Reason));
            }
        }

        _rejected = rejected;
        report.RejectedSettings = rejected.Count;
    }
}
