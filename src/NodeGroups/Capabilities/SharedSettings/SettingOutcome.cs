namespace NodeGroups.Values;

/// <summary>The shared settings that an application applies and rejects at one moment. Immutable.</summary>
internal sealed record SettingOutcome(SettingSet Applied, IReadOnlyDictionary<SharedSetting, SettingRejection> Rejected)
{
    /// <summary>Returns why a key's value or removal does not apply, for an operator; null if it applies.</summary>
    public string? Explain(string key, SharedSections sections) =>
        Rejected.FirstOrDefault(one => one.Key.Key == key).Value is { } objection
            ? $"The application rejects the change: {objection.Reason}"
            : Applied.Find(key)?.ForeignPath is { } path
                ? $"The application ignores {SettingTruncation.Path(path)}, because it shares only these sections: "
                    + $"{sections}."
                : null;
}
