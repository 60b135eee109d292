using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Values;

/// <summary>Applies shared settings to the application's configuration, except those that would break the application.
/// A key whose write is rejected keeps its previous setting. Only <see cref="Outcome"/> is thread-safe.</summary>
/// <remarks>
/// Settings are first validated against the options and feature flags, and then made visible to the application. If a
/// change listener throws only with the new settings, those settings are rolled back and <i>vetoed</i>, which means
/// that they are not tried again.
/// </remarks>
internal sealed class SettingApplier(
    SharedSections sections,
    SharedSettingsProvider provider,
    Func<SettingValidation> createValidation,
    ValueCopy copy,
    FallbackKeeper fallbacks,
    TimeProvider time)
{
    private static readonly SettingRejection s_foreignVeto =
        new("An instance that started earlier rejected the change. See that instance's log.", IsVeto: true);

    private readonly RateLimitedLog _logLimit = new(time, count => ValueLog.Suppressed(copy.Report.Logger, count));
    private Dictionary<SharedSetting, SettingRejection> _vetoes = [];
    private volatile SettingOutcome _outcome = new(new([]), new Dictionary<SharedSetting, SettingRejection>());
    private SettingMaps? _maps;

    /// <summary>A listener's failure that also occurred with the old settings. Rolling back again for the same failure
    /// would only expose the old settings again.</summary>
    private string? _preexistingFailure;

    public SettingOutcome Outcome => _outcome;

    /// <summary>Gets whether the last <see cref="CatchUp"/> has thrown, so that changes may count as seen although they
    /// are not applied.</summary>
    public bool IsInterrupted
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Applies what has changed in the copy since the last call.</summary>
    public void CatchUp()
    {
        try
        {
            ApplyChanges();
            IsInterrupted = false;
        }
        catch (Exception)
        {
            IsInterrupted = true;
            throw;
        }
    }

    /// <summary>Returns what a write would do after <see cref="CatchUp"/>. The application does not see it.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value's JSON; null for a removal.</param>
    public SettingEffect Preview(string key, byte[]? value)
    {
        EntryKey name = new(SharedConfiguration.Map.Name, key);
        ulong stamp = copy.Read(table => table.NextStamp(name, time.GetUtcNow()));
        SharedSetting written = new(new ValueEntry(name, stamp, writer: default, value), sections);
        SettingValidation validation = createValidation();
        SettingOutcome outcome = Choose(validation, ListWanted().Where(one => one.Key != key).Append(written));
        string? problem = outcome.Explain(key, sections);
        return outcome.Applied.Contains(written)
            ? new SettingComparison(validation, sections, _outcome.Applied, outcome.Applied).Describe(written, problem)
            : new SettingEffect(problem, [], []);
    }

    private void ApplyChanges()
    {
        SettingMaps maps = new(copy, sections, _maps);
        SharedSetting[] arrived = [.. SharedSetting.InOrder(maps.Latest.Where(one => _maps?.Find(one.Key) != one))];
        if (!IsInterrupted && arrived.Length == 0 && maps.Latest.Count == _maps?.Latest.Count
            && !fallbacks.HasUpdates(maps))
        {
            return;
        }

        UpdateVetoes(maps);
        _maps = maps;
        SettingValidation validation = createValidation();
        SettingOutcome outcome = Publish(Choose(validation, ListWanted()), validation);
        fallbacks.Update(maps, outcome);
        ReportForeign(arrived);
        ReportRejected(outcome.Rejected);
        _outcome = outcome;
    }

    private void UpdateVetoes(SettingMaps maps)
    {
        // A starting instance has few listeners yet, so it adopts the vetoes of the running instances.
        _vetoes = _maps is null
            ? maps.Latest.Where(one => fallbacks.IsVetoed(maps, one)).ToDictionary(one => one, _ => s_foreignVeto)
            : _vetoes
                .Where(veto => veto.Value == s_foreignVeto ? fallbacks.IsVetoed(maps, veto.Key) : IsInUse(veto.Key))
                .ToDictionary();

        bool IsInUse(SharedSetting setting) =>
            maps.Find(setting.Key) is { } present && (present == setting || maps.KeptFor(present).Contains(setting));
    }

    /// <summary>Returns the latest write of each key. For an applied key whose tombstone was pruned, it returns a
    /// removal.</summary>
    private IEnumerable<SharedSetting> ListWanted() => _outcome.Applied.Settings
        .Where(setting => setting.Paths.Count > 0 && _maps!.Find(setting.Key) is null)
        .Select(setting => new ValueEntry(setting.Entry.Key, setting.Entry.Stamp, writer: default, value: null))
        .Select(tombstone => new SharedSetting(tombstone, sections))
        .Concat(_maps!.Latest);

    private SettingOutcome Choose(SettingValidation validation, IEnumerable<SharedSetting> wanted)
    {
        SettingSet applied = _outcome.Applied.Without(one => one.Paths.Count == 0 && _maps!.Find(one.Key) is null);
        return new SettingChoice(applied, _maps!, validation, _vetoes).Choose([.. wanted]);
    }

    /// <summary>Publishes the chosen settings, except those that make a change listener throw.</summary>
    private SettingOutcome Publish(SettingOutcome chosen, SettingValidation validation)
    {
        SettingSet applied = _outcome.Applied;
        if (!chosen.Applied.Settings.Any(applied.IsChangedBy) || Reload(applied, chosen.Applied) is null)
        {
            return chosen;
        }

        SettingFilter filter = new(
            applied, (accepted, next) => validation.Validate(accepted, next) ?? Reload(accepted, next));
        filter.Run([.. SharedSetting.InOrder(chosen.Applied.Settings)]);
        foreach ((SharedSetting setting, SettingRejection veto) in filter.Rejected.Where(one => one.Value.IsVeto))
        {
            _vetoes[setting] = veto;
        }

        return new SettingOutcome(
            filter.Accepted, chosen.Rejected.UnionBy(filter.Rejected, static one => one.Key.Key).ToDictionary());
    }

    /// <summary>Publishes settings, and rolls them back if they make a change listener throw.</summary>
    private SettingRejection? Reload(SettingSet accepted, SettingSet next)
    {
        if (provider.Publish(next.Layer) is not { } thrown)
        {
            _preexistingFailure = null;
            return null;
        }

        Exception exception = thrown.InnerExceptions is [Exception only] ? only : thrown;
        string failure = ExceptionText.Describe(thrown.InnerException ?? thrown);
        if (failure != _preexistingFailure)
        {
            if (provider.Publish(accepted.Layer) is null)
            {
                // A veto prevents retries, each of which would expose the value to the application again.
                return new SettingRejection(failure, IsVeto: true, exception);
            }

            _preexistingFailure = failure;
            _ = provider.Publish(next.Layer);
        }

        if (_logLimit.TryAcquire())
        {
            SharedSettingsLog.ReloadFails(copy.Report.Logger, PrintableText.From(failure), exception);
        }

        return null;
    }

    private void ReportForeign(SharedSetting[] arrived)
    {
        foreach (SharedSetting setting in arrived)
        {
            if (setting.ForeignPath is { } path && _logLimit.TryAcquire())
            {
                SharedSettingsLog.Foreign(copy.Report.Logger, PrintableText.From(path), sections.ToString());
            }
        }
    }

    private void ReportRejected(IReadOnlyDictionary<SharedSetting, SettingRejection> rejected)
    {
        foreach ((SharedSetting setting, SettingRejection rejection) in rejected)
        {
            if (_outcome.Rejected.ContainsKey(setting))
            {
                continue;
            }

            copy.Report.OnRefused(ValueRefusal.Setting);
            if (_logLimit.TryAcquire())
            {
                SharedSettingsLog.Rejected(
                    copy.Report.Logger,
                    setting.Entry.IsTombstone ? "removal" : "value",
                    PrintableText.From(setting.Key),
                    PrintableText.From(rejection.Reason),
                    rejection.Exception);
            }
        }

        copy.Report.RejectedSettings = rejected.Count;
    }
}
