namespace NodeGroups.SignalR;

/// <summary>The values of the reason tag in the metric for dropped SignalR messages.</summary>
internal static class HubDropReasons
{
    /// <summary>A client was too far behind, so its connection was closed.</summary>
    public const string SlowClient = "slow-client";

    /// <summary>The sending instance does not support a client's hub protocol.</summary>
    public const string Protocol = "protocol";

    /// <summary>Writing to a client's connection failed, or a client's result could not be serialized.</summary>
    public const string WriteFailed = "write-failed";

    /// <summary>This instance could not read a message from another instance.</summary>
    public const string Unreadable = "unreadable";

    /// <summary>A message was sent after the node had stopped, and so reached no other instance.</summary>
    public const string Stopped = "stopped";
}
