namespace NodeGroups.Values;

/// <summary>Validates candidate shared settings against the application's options and feature flags, without exposing
/// the candidates to other threads. Create one object per update, because it caches results and the application's own
/// settings can change. Not thread-safe.</summary>
internal sealed class SettingValidation(SharedSettingsProvider provider, BoundOptions options, FlagCheck flags)
{
    private (SettingSet? Settings, List<OptionsFailure> Failures) _accepted;

    /// <summary>Returns a rejection if the next settings cause a failure that the accepted settings do not cause;
    /// otherwise null.</summary>
    public SettingRejection? Validate(SettingSet accepted, SettingSet next)
    {
        // Validate the accepted settings first: this may create singletons that the options need, which keep what they
        // read.
        if (_accepted.Settings != accepted)
        {
            _accepted = (accepted, FindFailures(accepted));
        }

        List<OptionsFailure> before = _accepted.Failures;
        List<OptionsFailure> after = FindFailures(next);
        List<OptionsFailure> added = [.. after.Except(before)];
        if (added.Count > 0 && before.Count > 0)
        {
            // A failure whose message varies, for example because it contains the time, would otherwise block all
            // settings.
            foreach (OptionsFailure unsteady in before.Except(FindFailures(accepted)))
            {
                added.RemoveAll(failure => (failure.Type, failure.Name) == (unsteady.Type, unsteady.Name));
            }
        }

        if (added is [OptionsFailure first, ..])
        {
            return new SettingRejection(first.Reason, IsVeto: first.IsLocal, first.Exception);
        }

        _accepted = (next, after);
        return null;
    }

    /// <summary>Returns what each type of options reads with some settings.</summary>
    public Dictionary<Type, SettingReads> RecordOptions(SettingSet settings) => provider.RunWithCandidate(
        settings.Layer,
        () => options.Sources.ToDictionary(BoundOptions.TypeOf, source =>
        {
            SettingReads reads = new();
            provider.Record(reads, () => options.FindFailures(source));
            return reads;
        }));

    /// <summary>Returns what Microsoft.FeatureManagement reads with some settings.</summary>
    public SettingReads RecordFlags(SettingSet settings) => provider.RunWithCandidate(settings.Layer, () =>
    {
        SettingReads reads = new();
        flags.ReadAll(read => provider.Record(reads, read));
        return reads;
    });

    /// <summary>Returns all paths of the shared sections with their effective texts, from whatever source.</summary>
    public Dictionary<string, string?> ReadEffective(SettingSet settings, SharedSections sections) =>
        provider.RunWithCandidate(settings.Layer, () => sections.ReadFrom(provider.Root));

    private List<OptionsFailure> FindFailures(SettingSet settings) => provider.RunWithCandidate<List<OptionsFailure>>(
        settings.Layer, () => [.. options.Sources.SelectMany(options.FindFailures), .. flags.FindFailures()]);
}
