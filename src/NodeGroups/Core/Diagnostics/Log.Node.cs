using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about the node itself and its membership: 1000 to 1099.</summary>
internal static partial class NodeLog
{
    [LoggerMessage(1000, LogLevel.Information, "Listening at {Address} in cluster {ClusterId}.")]
    public static partial void Started(ILogger logger, NodeAddress address, string clusterId);

    [LoggerMessage(1006, LogLevel.Information, "Advertising {Address} to other nodes.")]
    public static partial void Advertised(ILogger logger, NodeAddress address);

    /// <remarks>After an <c>OutOfMemoryException</c>, give the process more memory. Check a custom transport against
    /// the rules for <see href="../docs/transports.md#frames-and-queues">frames</see>. Report any other
    /// exception.</remarks>
    [LoggerMessage(1001, LogLevel.Error, "The node failed to process an input and skipped it. {Cause}")]
    public static partial void InputFailed(ILogger logger, string cause, Exception exception);

    /// <remarks>If the failure lasts, the check <c>live</c> fails.</remarks>
    [LoggerMessage(1002, LogLevel.Error,
        "Receiving from the transport failed. Trying again in {Seconds} s. If this repeats, correct the transport if "
        + "it is your own, else restart the node.")]
    public static partial void ReceiveFailed(ILogger logger, double seconds, Exception exception);

    /// <remarks>If the <see href="../docs/transports.md">transport</see> is not your own, report the exception.</remarks>
    [LoggerMessage(1060, LogLevel.Error,
        "Sending a frame to {Address} failed, and the frame is lost. If the transport is your own, correct it: its "
        + "SendAsync should queue the frame, and report a failed connection as a signal.")]
    public static partial void SendFailed(ILogger logger, NodeAddress address, Exception exception);

    /// <remarks>If the failure lasts, the check <c>live</c> fails.</remarks>
    [LoggerMessage(1062, LogLevel.Error,
        "The node failed at {What}, and continues. If the process has run out of memory, give it more. If the stack "
        + "trace shows your own code, fix that code. Otherwise this is a defect of NodeGroups: report the exception.")]
    public static partial void LoopFailed(ILogger logger, string what, Exception exception);

    /// <remarks>A <see href="../docs/hosting.md#migrations-and-short-lived-programs">job</see> has changed a cache, and has reached no instance
    /// before its end. If no instance runs, nothing is wrong. Otherwise correct the cause in the line, and clear the
    /// cache.</remarks>
    [LoggerMessage(1063, LogLevel.Warning,
        "This process ends before its node has started, and could not reach the cluster to publish its changes. {Cause}")]
    public static partial void NotHandedOver(ILogger logger, string cause, Exception? exception);

    /// <remarks>If this is no <see href="../docs/hosting.md#migrations-and-short-lived-programs">job</see>, its host will fail to start: read
    /// event 1042.</remarks>
    [LoggerMessage(1064, LogLevel.Warning,
        "The port or the data folder is still in use, so this process continues as a job, with a node at a free port. It "
        + "cannot run its host. To spare a job this wait, give it port 0 in Listen and no DataFolder.")]
    public static partial void RunsAsJob(ILogger logger);

    /// <remarks>See the rules for a <see href="../docs/transports.md#addresses-and-connections">handshake</see>.</remarks>
    [LoggerMessage(1070, LogLevel.Error,
        "The transport has delivered a frame without the id of its sender. The node drops all such frames, and logs "
        + "only this one. Correct the transport: exchange context.NodeId in its handshake, and name it in each "
        + "ReceivedFrame.")]
    public static partial void SenderMissing(ILogger logger);

    [LoggerMessage(1071, LogLevel.Warning,
        "The transport's LocalAddress has no {Part}, so other nodes may not reach this one. Correct the transport: "
        + "return the address at which it listens, with the port in use.")]
    public static partial void AddressIncomplete(ILogger logger, string part);

    /// <remarks>Or give the process more memory.</remarks>
    [LoggerMessage(1072, LogLevel.Warning,
        "Large messages may take {Limit} MiB, but the heap of this process only {Heap} MiB. Keep Gossip.Large.BytesLimit "
        + "below half of the heap, or the process may run out of memory.")]
    public static partial void LargeLimitTooHigh(ILogger logger, long limit, long heap);

    /// <remarks>A node logs this once. See the <see href="../docs/reference/limits.md#memory">memory of a node</see>.</remarks>
    [LoggerMessage(1074, LogLevel.Warning,
        "The heap of this process has only {Heap} MiB, so this node keeps fewer messages than its default limits allow. A "
        + "member or a reader that pauses misses messages sooner. If that happens, give the process more memory.")]
    public static partial void SmallHeap(ILogger logger, long heap);

    [LoggerMessage(1003, LogLevel.Information, "Stopped.{Detail}")]
    public static partial void Stopped(ILogger logger, string detail);

    [LoggerMessage(1004, LogLevel.Warning,
        "Stopping took too long at: {What}. The rest is stopped by force. The usual causes are code that does not end "
        + "when its token is cancelled, and a slow link or disk.")]
    public static partial void StopForced(ILogger logger, string what);

    /// <remarks>An open response can be a stream of server-sent events.</remarks>
    [LoggerMessage(1073, LogLevel.Warning,
        "The host's time to stop was over before the node's turn, so running work, subscribers and handlers are not awaited. "
        + "Look for a hosted service or an open response that has used up ShutdownTimeout.")]
    public static partial void NoTimeToStop(ILogger logger);

    [LoggerMessage(1005, LogLevel.Warning,
        "Stopping failed at: {What}. The rest continues. Correct the code that the exception names.")]
    public static partial void StopFailed(ILogger logger, string what, Exception exception);

    /// <remarks>In an application, that time is the host's <c>ShutdownTimeout</c>.</remarks>
    [LoggerMessage(1007, LogLevel.Warning,
        "Stopped before other members had fetched a payload published here: {Transfer}. Some of them may not get it. "
        + "Publish large messages earlier, or give the stop more time.")]
    public static partial void PayloadGivenUp(ILogger logger, TransferProgress transfer);

    [LoggerMessage(1008, LogLevel.Warning,
        "Left the group '{Group}' before all members had confirmed the messages published here. They may lose the "
        + "last ones. Look for a slow member, or give the stop more time.")]
    public static partial void ReceiptsGivenUp(ILogger logger, GroupName group);

    [LoggerMessage(1029, LogLevel.Warning,
        "The application's TimeProvider has timestamps of its own, so publishers do not wait for confirmations, and "
        + "members can lose messages under load. Outside tests, let GetTimestamp return the system's timestamp.")]
    public static partial void NoFlowControl(ILogger logger);

    [LoggerMessage(1028, LogLevel.Error,
        "The application's TimeProvider failed. The node's clock stands still until it works again: correct it.")]
    public static partial void ClockFailed(ILogger logger, Exception exception);

    /// <remarks>Each node of the process logs this at most once per minute.</remarks>
    [LoggerMessage(1080, LogLevel.Warning,
        "A listener to metrics or traces threw an exception, so a measurement or span is missing. Fix the listener.")]
    public static partial void ListenerFailed(ILogger logger, Exception exception);

    [LoggerMessage(1010, LogLevel.Information, "Joined the cluster. Members in view: {Total}.")]
    public static partial void Joined(ILogger logger, int total);

    [LoggerMessage(1021, LogLevel.Information,
        "Started a cluster of its own, as no other seed node is configured. To join another cluster, start this node "
        + "with the address of a member as seed node.")]
    public static partial void Began(ILogger logger);

    [LoggerMessage(1030, LogLevel.Information,
        "No other seed node has answered, so this node started a cluster of its own. It keeps looking; when "
        + "one answers, both clusters become one.")]
    public static partial void StartedAlone(ILogger logger);

    [LoggerMessage(1032, LogLevel.Information, "Waiting until {Minimum} members, this node included, see each other.")]
    public static partial void AwaitsMembers(ILogger logger, int minimum);

    /// <remarks>A source is, for example, a seeds file or folder. The node logs a problem when it changes. If your own
    /// source keeps throwing the same exception, the node logs it every ten minutes, and event 1014 has the
    /// count.</remarks>
    [LoggerMessage(1033, LogLevel.Warning,
        "No seed nodes from {Source}. Trying again; if this repeats, correct the source. {Problem}")]
    public static partial void NoSeedsFound(ILogger logger, string source, string problem, Exception? exception);

    [LoggerMessage(1034, LogLevel.Warning,
        "The configuration has no section {Missing}, so the node has only the options of the program. Did you mean "
        + "{Similar}?")]
    public static partial void SectionMissing(ILogger logger, string missing, string similar);

    [LoggerMessage(1061, LogLevel.Warning,
        "Configure<NodeOptions> and PostConfigure<NodeOptions> have no effect on the node. Pass the function or the "
        + "section to AddNodeGroups instead, which you can call several times.")]
    public static partial void SetupIgnored(ILogger logger);

    /// <remarks>The node's port or data folder is in use, and the application
    /// <see href="../docs/reference/lifecycle.md#overlapping-restarts">waits for it</see>. If no earlier process is stopping, give each
    /// node its own.</remarks>
    [LoggerMessage(1042, LogLevel.Warning,
        "{Problem} Trying again for up to {Seconds} s, as an earlier process of the application may still be stopping.")]
    public static partial void AwaitsPredecessor(ILogger logger, string problem, double seconds);

    /// <remarks>An environment variable looks like a setting but is not used, or two spellings of one setting have different
    /// values. Use the spelling that the line gives; see <see href="../docs/configuration.md#environment-variables">variables</see>.</remarks>
    [LoggerMessage(1040, LogLevel.Warning, "{Problem}")]
    public static partial void VariableIgnored(ILogger logger, string problem);

    [LoggerMessage(1016, LogLevel.Information, "{Member} joined. Members in view: {Total}.")]
    public static partial void MemberJoined(ILogger logger, Member? member, int total);

    [LoggerMessage(1017, LogLevel.Information, "{Member} left the cluster. Members in view: {Left}.")]
    public static partial void MemberLeft(ILogger logger, Member? member, int left);

    [LoggerMessage(1018, LogLevel.Warning,
        "{Member} does not answer and is suspected. Within seconds it proves to be alive or is declared dead.")]
    public static partial void MemberSuspected(ILogger logger, Member? member);

    [LoggerMessage(1019, LogLevel.Information, "{Member} is alive. Members in view: {Total}.")]
    public static partial void MemberRefuted(ILogger logger, Member? member, int total);

    /// <remarks>Check its process and its host. If it still runs, it returns by itself.</remarks>
    [LoggerMessage(1011, LogLevel.Warning, "{Member} is declared dead: {Cause} Members in view: {Left}.")]
    public static partial void MemberDied(ILogger logger, Member? member, string cause, int left);

    /// <remarks>Check their processes and hosts. Those that still run return by themselves.</remarks>
    [LoggerMessage(1023, LogLevel.Warning,
        "{Count} members are declared dead: {Members}. {Causes} Members in view: {Left}.")]
    public static partial void MembersDied(ILogger logger, int count, string members, string causes, int left);

    /// <remarks>Event 1025 reports that they are back or replaced.</remarks>
    [LoggerMessage(1024, LogLevel.Warning,
        "{Count} of {Total} members were lost within seconds. If their processes still run, check the network between "
        + "them and this node. They return by themselves when it works again.")]
    public static partial void HalfLost(ILogger logger, int count, int total);

    [LoggerMessage(1025, LogLevel.Information, "The lost members are back or replaced. Members in view: {Total}.")]
    public static partial void WholeAgain(ILogger logger, int total);

    [LoggerMessage(1026, LogLevel.Warning,
        "{Count} members do not answer and are suspected: {Members}. Within seconds each proves to be alive or is "
        + "declared dead.")]
    public static partial void MembersSuspected(ILogger logger, int count, string members);

    [LoggerMessage(1027, LogLevel.Information, "{Count} members are alive: {Members}. Members in view: {Total}.")]
    public static partial void MembersRefuted(ILogger logger, int count, string members, int total);

    [LoggerMessage(1050, LogLevel.Information,
        "{Member} is slow, so this node turns to others first. That is normal for a while after it was declared dead. "
        + "Otherwise check its processor, its thread pool and its link.")]
    public static partial void MemberSlow(ILogger logger, Member member);

    [LoggerMessage(1051, LogLevel.Information, "{Member} is no slower than the other members.")]
    public static partial void MemberPrompt(ILogger logger, Member member);

    /// <remarks>The node needs some quiet seconds to recover.</remarks>
    [LoggerMessage(1020, LogLevel.Warning,
        "Other members suspected this node or declared it dead, and it has refuted that. This is normal after a pause or a "
        + "network failure. If it repeats without one, the machine is overloaded, or a link is full or loses many packets.")]
    public static partial void SelfRefuted(ILogger logger);

    [LoggerMessage(1012, LogLevel.Debug, "Joining through seed node {Seed}.")]
    public static partial void JoinAttempt(ILogger logger, string seed);

    /// <remarks>Only the first line is a warning. The settings include <c>ClusterId</c> and the key.</remarks>
    [LoggerMessage(EventId = 1013, Message =
        "Could not join through {Seed}: {Problem} Trying again. If this repeats, check that the seed nodes run, their "
        + "addresses and their settings.")]
    public static partial void JoinRepeated(ILogger logger, LogLevel level, string seed, string problem);

    [LoggerMessage(1015, LogLevel.Error,
        "Two running nodes have the same address: {Detail}. Others can reach only one of them. Give each node its own "
        + "Listen and Advertise address.")]
    public static partial void AddressConflict(ILogger logger, string detail);

    /// <remarks>Also open the <see href="../docs/deployment.md#ports-and-addresses">port</see> in the firewall.</remarks>
    [LoggerMessage(1031, LogLevel.Warning,
        "{Member} cannot connect to {Address}, the address of this node: calls to it can fail. Set Advertise or Listen "
        + "to an address and port that all nodes reach.")]
    public static partial void NotReachable(ILogger logger, Member member, NodeAddress address);

    [LoggerMessage(1014, LogLevel.Warning,
        "{Suppressed} similar messages about {Kind} were suppressed. Earlier ones say what to do.")]
    public static partial void NoticesLeftOut(ILogger logger, long suppressed, string kind);

    [LoggerMessage(1041, LogLevel.Information, "{Suppressed} similar messages about {Kind} were suppressed.")]
    public static partial void RoutineNoticesLeftOut(ILogger logger, long suppressed, string kind);

    /// <remarks>The node never waits for a logger.</remarks>
    [LoggerMessage(1022, LogLevel.Warning,
        "{Count} log lines of this node were not written: {Problem}. Correct the logger, or log less.")]
    public static partial void LinesLost(ILogger logger, long count, string problem);
}
