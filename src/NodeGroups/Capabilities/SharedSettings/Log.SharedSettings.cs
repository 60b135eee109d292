using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about shared configuration: 1740 to 1749.</summary>
internal static partial class SharedSettingsLog
{
    /// <remarks>See <see href="../docs/shared-configuration.md#reject-wrong-values">a wrong value</see>.</remarks>
    [LoggerMessage(1740, LogLevel.Error,
        "The {Change} of the shared setting {Key} is left out, because the application does not accept it. This "
        + "instance uses its last accepted value, or else its own setting. Set a valid value: {Reason}")]
    public static partial void Rejected(ILogger logger, string change, string key, string reason, Exception? exception);

    [LoggerMessage(1741, LogLevel.Information,
        "The shared setting {Path} does not apply here: this application shares only the sections {Sections}.")]
    public static partial void Foreign(ILogger logger, string path, string sections);

    [LoggerMessage(1742, LogLevel.Warning,
        "Reloading the configuration throws with and without the latest shared settings, so they apply. Check the "
        + "application's own settings and its listeners: {Reason}")]
    public static partial void ReloadFails(ILogger logger, string reason, Exception exception);
}
