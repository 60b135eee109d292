namespace NodeGroups.Protocol;

/// <summary>Collects the error messages for the validation of protocol settings.</summary>
internal static class SettingsCheck
{
    /// <summary>Returns the message of each rule that is violated.</summary>
    public static string[] Problems(params (bool Holds, string Problem)[] rules) =>
        [.. rules.Where(rule => !rule.Holds).Select(rule => rule.Problem)];
}
