namespace NodeGroups.Values;

/// <summary>What an application has made of the map's values at one time. Immutable.</summary>
/// <param name="Applied">The settings that apply.</param>
/// <param name="Rejected">The writes that it has left out.</param>
internal sealed record SettingOutcome(SettingSet Applied, IReadOnlyDictionary<SharedSetting, SettingObjection> Rejected)
{
    /// <summary>Returns why a key's value or removal does not apply, for an operator; null if it applies.</summary>
    public string? Explain(string key, SharedSections sections) =>
        Rejected.FirstOrDefault(one => one.Key.Key == key).Value is { } objection
            ? $"The application rejects the change: {objection.Reason}"
            : Applied.Find(key)?.ForeignPath is { } path
                ? $"The application ignores {SettingQuote.Path(path)}, because it shares only these sections: "
                    + $"{sections}."
                : null;
}
