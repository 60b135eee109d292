using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace NodeGroups.SignalR;

/// <summary>The metrics and log entries of one SignalR hub. Thread-safe.</summary>
/// <param name="hub">The hub's name.</param>
/// <param name="node">The node, which has started before anything is reported.</param>
/// <param name="logger">The log.</param>
/// <param name="meter">The meter; null for none.</param>
internal sealed partial class HubDiagnostics(string hub, INode node, ILogger logger, Meter? meter)
{
    private readonly Counter<long>? _sent = meter?.CreateCounter<long>(
        "nodegroups.signalr.sent", "{message}", "The copies of messages that were sent to other instances.");

    private readonly Counter<long>? _skipped = meter?.CreateCounter<long>(
        "nodegroups.signalr.skipped",
        "{message}",
        "The copies of messages that were not sent because the other instance has no client for them.");

    private readonly Counter<long>? _received = meter?.CreateCounter<long>(
        "nodegroups.signalr.received", "{message}", "The messages that were received from other instances.");

    private readonly Counter<long>? _dropped = meter?.CreateCounter<long>(
        "nodegroups.signalr.dropped", "{message}", "The messages that were dropped, by reason.");

    private int _hasLoggedUnreadable;
    private int _hasLoggedProtocol;
    private int _hasLoggedStop;
    private int _hasLoggedResult;

    public void OnSent(int copies, int skipped)
    {
        Count(_sent, copies);
        Count(_skipped, skipped);
    }

    public void OnReceived() => Count(_received, 1);

    public void OnUnreadable(Member sender)
    {
        CountDropped(HubDropReasons.Unreadable, 1);
        if (Interlocked.Exchange(ref _hasLoggedUnreadable, 1) == 0)
        {
            LogUnreadable(logger, hub, sender);
        }
    }

    public void OnProtocolMissing(string protocol)
    {
        CountDropped(HubDropReasons.Protocol, 1);
        if (Interlocked.Exchange(ref _hasLoggedProtocol, 1) == 0)
        {
            LogProtocolMissing(logger, hub, protocol);
        }
    }

    public void OnSentAfterStop()
    {
        CountDropped(HubDropReasons.Stopped, 1);
        if (Interlocked.Exchange(ref _hasLoggedStop, 1) == 0)
        {
            LogSentAfterStop(logger, hub);
        }
    }

    public void OnResultNotSerialized(string protocol, Exception exception)
    {
        CountDropped(HubDropReasons.WriteFailed, 1);
        if (Interlocked.Exchange(ref _hasLoggedResult, 1) == 0)
        {
            LogResultNotSerialized(logger, hub, protocol, exception);
        }
    }

    public void OnRoleUnconfirmed(Member member) => LogRoleUnconfirmed(logger, member, hub);

    public void OnSlowClient(string connectionId, int dropped)
    {
        CountDropped(HubDropReasons.SlowClient, dropped);
        LogSlowClient(logger, connectionId, hub, dropped);
    }

    /// <summary>Never throws, because the caller still has to write the connection's later messages.</summary>
    public void OnWriteFailed(string connectionId, Exception exception)
    {
        try
        {
            CountDropped(HubDropReasons.WriteFailed, 1);
            LogWriteFailed(logger, connectionId, hub, exception);
        }
        catch (Exception)
        {
            // A logger or a listener of the application threw.
        }
    }

    [LoggerMessage(1820, LogLevel.Warning,
        "Hub {Hub} dropped a message from {Member}, because it could not read the message. Check the NodeGroups "
        + "version of that instance. This is logged once, and counted in the metric nodegroups.signalr.dropped.")]
    private static partial void LogUnreadable(ILogger logger, string hub, Member member);

    [LoggerMessage(1821, LogLevel.Warning,
        "Hub {Hub} dropped a message for a client that uses the protocol {Protocol}, because the sending instance does "
        + "not support that protocol. Add the same hub protocols on all instances. This is logged once, and counted in "
        + "the metric nodegroups.signalr.dropped.")]
    private static partial void LogProtocolMissing(ILogger logger, string hub, string protocol);

    [LoggerMessage(1822, LogLevel.Warning,
        "Closed the connection {ConnectionId} to hub {Hub} and dropped {Count} messages, because the client had fallen "
        + "too far behind. Check the client's network, or send less data.")]
    private static partial void LogSlowClient(ILogger logger, string connectionId, string hub, int count);

    [LoggerMessage(1823, LogLevel.Debug, "Writing to the connection {ConnectionId} of hub {Hub} failed.")]
    private static partial void LogWriteFailed(ILogger logger, string connectionId, string hub, Exception exception);

    [LoggerMessage(1825, LogLevel.Warning,
        "Hub {Hub} could not send a message to the other instances, because the node has stopped. Send messages before "
        + "the host has stopped, for example in the StopAsync method of a hosted service. This is logged once, and "
        + "counted in the metric nodegroups.signalr.dropped.")]
    private static partial void LogSentAfterStop(ILogger logger, string hub);

    [LoggerMessage(1826, LogLevel.Warning,
        "New clients of hub {Hub} may miss messages from {Member}, because that member has not yet acknowledged the "
        + "request to send their messages to this instance. Check that member and the connection to it.")]
    private static partial void LogRoleUnconfirmed(ILogger logger, Member member, string hub);

    [LoggerMessage(1827, LogLevel.Warning,
        "Hub {Hub} could not serialize a client's result for another instance, so InvokeAsync will fail on that "
        + "instance. Check that the hub protocol {Protocol} can serialize SignalR's RawResult type. This is logged "
        + "once, and counted in the metric nodegroups.signalr.dropped.")]
    private static partial void LogResultNotSerialized(
        ILogger logger, string hub, string protocol, Exception exception);

    private void Count(Counter<long>? counter, int count)
    {
        if (count > 0 && counter is { Enabled: true })
        {
            counter.Add(count, new(NodeGroupsTelemetry.NodeTag, node.Name), new("nodegroups.hub", hub));
        }
    }

    private void CountDropped(string reason, int count) => _dropped?.Add(
        count,
        new(NodeGroupsTelemetry.NodeTag, node.Name),
        new("nodegroups.hub", hub),
        new(NodeGroupsTelemetry.ReasonTag, reason));
}
