using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log events 1740 to 1749, about shared configuration.</summary>
internal static partial class SharedSettingsLog
{
    /// <remarks>See <see href="../docs/shared-configuration.md#reject-wrong-values">how values are
    /// validated</see>.</remarks>
    [LoggerMessage(1740, LogLevel.Error,
        "The application rejected the {Change} of the shared setting {Key}. Until the setting is valid, this instance "
        + "will use the last value that it accepted, or else the value from its own configuration. Reason: {Reason}")]
    public static partial void Rejected(ILogger logger, string change, string key, string reason, Exception? exception);

    [LoggerMessage(1741, LogLevel.Information,
        "Ignored the shared setting {Path}, because this application shares only the sections {Sections}.")]
    public static partial void Foreign(ILogger logger, string path, string sections);

    [LoggerMessage(1742, LogLevel.Warning,
        "Reloading the configuration threw an exception ({Reason}). The latest shared settings did not cause the "
        + "exception, and were applied. Check the application's own settings and its change listeners.")]
    public static partial void ReloadFails(ILogger logger, string reason, Exception exception);
}
