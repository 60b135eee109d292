using Microsoft.Extensions.Logging;

namespace NodeGroups.Transport;

/// <summary>Log lines about connections: 1400 to 1499.</summary>
internal static partial class TransportLog
{
    [LoggerMessage(1400, LogLevel.Debug, "Listening at {Address}.")]
    public static partial void Listening(ILogger logger, NodeAddress address);

    /// <remarks><c>Listen</c> has a host name that stands for a loopback address here, so other machines cannot reach the node.
    /// For other host names, and for <c>localhost</c>, the level is <c>Information</c>. Listen at an IP address of this
    /// machine.</remarks>
    [LoggerMessage(EventId = 1413, Message = "Listening at {Address}, the address of {Host} here.{Advice}")]
    public static partial void ListensAtName(
        ILogger logger, LogLevel level, string host, System.Net.IPAddress address, string advice);

    [LoggerMessage(1401, LogLevel.Debug, "Connected to {Peer} (dialled by this node: {Dialled}).")]
    public static partial void Connected(ILogger logger, NodeGroups.Protocol.Peer peer, bool dialled);

    /// <remarks>The peer may belong to another cluster, have another key or version, advertise another node's address, or be no
    /// node at all.</remarks>
    [LoggerMessage(1402, LogLevel.Warning,
        "Refused a connection from {Remote}: {Reason} "
        + "Other connections are not affected. If this keeps happening to one of your nodes, check its settings.")]
    public static partial void HandshakeFailed(ILogger logger, string remote, string reason);

    [LoggerMessage(1414, LogLevel.Debug, "{Remote} connected and sent nothing, as health checks do.")]
    public static partial void HealthCheck(ILogger logger, string remote);

    /// <remarks>See <see href="../docs/security.md">security</see>.</remarks>
    [LoggerMessage(1420, LogLevel.Warning,
        "The connections at {Address} are not encrypted: everyone who reaches this port can join the cluster and call "
        + "this node. Set {KeyPlace} to the same key on all nodes, or ClusterSecurity.InsecurePlainText() if the "
        + "network is protected.")]
    public static partial void PlainText(ILogger logger, NodeAddress address, string keyPlace);

    [LoggerMessage(1421, LogLevel.Warning,
        "Nodes without a key are accepted, too: AllowInsecurePeers is on. Turn it off when all nodes have the key.")]
    public static partial void InsecurePeersAllowed(ILogger logger);

    [LoggerMessage(1422, LogLevel.Information, "Connections are encrypted with {Source}. Peers need {Accepted}.")]
    public static partial void Secured(ILogger logger, string source, string accepted);

    /// <remarks>The changed file is missing, half written or wrong. Correct it. The node reads it again within 30 seconds, and
    /// then logs event 1427.</remarks>
    [LoggerMessage(1423, LogLevel.Error, "New keys or certificates are not used, the old ones still are: {Reason}")]
    public static partial void KeysNotRead(ILogger logger, string reason);

    [LoggerMessage(1424, LogLevel.Warning,
        "Every user of this machine can read {File}. Restrict it (chmod 640; in Kubernetes defaultMode 0440 and "
        + "fsGroup).")]
    public static partial void SecretReadByAll(ILogger logger, string file);

    /// <remarks>Remove the key that you do not mean.</remarks>
    [LoggerMessage(1425, LogLevel.Warning,
        "The cluster key in {Place} is not used: the program comes first, then the environment, then the "
        + "configuration.")]
    public static partial void KeyNotUsed(ILogger logger, string place);

    /// <remarks>See <see href="../docs/reference/certificates.md#renew-a-certificate">renew a certificate</see>.</remarks>
    [LoggerMessage(1426, LogLevel.Warning,
        "Replace {File}: the certificate is valid until {End:yyyy-MM-dd HH:mm} UTC. After that, other nodes refuse "
        + "this one. A new file needs no restart.")]
    public static partial void CertificateEnds(ILogger logger, string file, DateTime end);

    [LoggerMessage(1427, LogLevel.Information, "The {Source} can be used again. Peers need {Accepted}.")]
    public static partial void KeysRepaired(ILogger logger, string source, string accepted);

    [LoggerMessage(1428, LogLevel.Warning,
        "AllowInsecurePeers has no effect: this node has no cluster key, and encrypts nothing. Set NODEGROUPS_KEY, or "
        + "remove AllowInsecurePeers.")]
    public static partial void NothingToAllow(ILogger logger);

    [LoggerMessage(1429, LogLevel.Warning, SecurityChoice.KeyNotForTransport)]
    public static partial void KeyNotForTransport(ILogger logger);

    [LoggerMessage(1442, LogLevel.Warning,
        "Dropped a frame of {Peer}, which the program's own transport has delivered: the sender has not shown its key "
        + "or certificate to the TCP transport. Let all nodes connect through that, and pass senders on unchanged.")]
    public static partial void NotAdmitted(ILogger logger, NodeGroups.Protocol.Peer peer);

    /// <remarks>See <see href="../docs/reference/certificates.md#accepted-names">accepted names</see>.</remarks>
    [LoggerMessage(1440, LogLevel.Warning,
        "Admitted a peer with the names {Names}. It shares only localhost with this node, or a URI in another case, as "
        + "certificates of other services may. Set PeerNames to the names of your nodes.")]
    public static partial void AdmittedByChance(ILogger logger, string names);

    [LoggerMessage(1441, LogLevel.Warning,
        "{File} has none of the PeerNames {Names}, so nodes with the same setting refuse this one. Add one of its "
        + "names to PeerNames on all nodes.")]
    public static partial void OwnNameNotAccepted(ILogger logger, string file, string names);

    /// <remarks>The node may also be short of <see href="../docs/reference/limits.md#memory">file descriptors</see>.</remarks>
    [LoggerMessage(1412, LogLevel.Warning,
        "Refused a connection from {Remote}: {Reason} Nodes retry by themselves. If it continues, raise the limit.")]
    public static partial void NoRoom(ILogger logger, string remote, string reason);

    /// <remarks>This node connected to an address, but one side refused the other. It is a warning only if the application
    /// needed the connection, and repeats have the level <c>Debug</c> for a while. Correct the setting that the line names,
    /// such as <c>ClusterId</c> or the key.</remarks>
    [LoggerMessage(EventId = 1403, Message = "No connection to {Address}{Member}: {Reason}")]
    public static partial void RejectedByPeer(
        ILogger logger, LogLevel level, NodeAddress address, string member, string reason);

    [LoggerMessage(EventId = 1404, Message = "Could not connect to {Address}{Member}: {Reason}")]
    public static partial void DialFailed(
        ILogger logger, LogLevel level, NodeAddress address, string member, string reason);

    /// <remarks>Give all nodes the same <c>Transport:FrameBytes</c>. If they have it, check what else uses the port.</remarks>
    [LoggerMessage(1405, LogLevel.Warning,
        "Closed the connection to {Peer}: a frame claims {Length} bytes, allowed are {Minimum} to {Maximum}. "
        + "{Advice}")]
    public static partial void BadFrameLength(
        ILogger logger, NodeGroups.Protocol.Peer peer, uint length, int minimum, int maximum, string advice);

    /// <remarks>If the process has no file descriptors left, <see href="../docs/reference/limits.md#memory">raise its limit</see> or look
    /// for a leak.</remarks>
    [LoggerMessage(1406, LogLevel.Error, "Could not accept a connection: {Reason} Trying again shortly.")]
    public static partial void AcceptFailed(ILogger logger, string reason);

    [LoggerMessage(1407, LogLevel.Debug, "Connection to {Peer} ended: {Signal}.")]
    public static partial void Ended(
        ILogger logger, NodeGroups.Protocol.Peer peer, NodeGroups.Protocol.PeerSignal signal);

    /// <remarks>If either node has a <see href="../docs/transports.md#frames-and-queues">transport</see> of your own, check that
    /// it delivers frames whole, copies those that it keeps, and never reuses a received one. Otherwise check which program and
    /// version the peer runs, and whether something on the network changes data.</remarks>
    [LoggerMessage(
        1410, LogLevel.Warning, "Dropped a frame from {Peer} and those received with it: {Problem}{Outcome}")]
    public static partial void BadFrame(
        ILogger logger, NodeGroups.Protocol.Peer peer, string problem, string outcome, Exception? exception = null);

    [LoggerMessage(1411, LogLevel.Warning,
        "Closed the connection to {Peer}: for {Seconds} s, less than {Bytes} bytes of a frame arrived. It opens "
        + "again when needed. If this repeats, check the network, or raise Transport.WriteTimeout.")]
    public static partial void StalledFrame(
        ILogger logger, NodeGroups.Protocol.Peer peer, double seconds, int bytes);

    [LoggerMessage(1415, LogLevel.Warning,
        "Closed the connection to {Peer}: a frame takes more than {Seconds} s to arrive, and unfinished frames hold "
        + "more than {Limit} bytes. It opens again when needed. If this repeats, check the network, or raise "
        + "Transport.ReceiveQueueBytes.")]
    public static partial void SlowFrame(
        ILogger logger, NodeGroups.Protocol.Peer peer, double seconds, long limit);

    [LoggerMessage(1416, LogLevel.Warning,
        "Closed an old connection to {Peer}: the node keeps more than {Limit} connections open. One is enough: if "
        + "this repeats, check what runs there.")]
    public static partial void TooManyConnections(ILogger logger, NodeGroups.Protocol.Peer peer, int limit);

    [LoggerMessage(1409, LogLevel.Warning,
        "{Suppressed} similar messages about {Kind} were suppressed. Earlier ones say what to do.")]
    public static partial void LeftOut(ILogger logger, long suppressed, string kind);

    [LoggerMessage(1408, LogLevel.Warning,
        "The reader of received frames failed inside the transport; the connection to {Peer} was closed. "
        + "It opens again when needed. This is a defect of NodeGroups: report the exception.")]
    public static partial void ReaderFailed(ILogger logger, NodeGroups.Protocol.Peer peer, Exception exception);

    [LoggerMessage(1430, LogLevel.Warning,
        "Stopped before {Peer} had read everything, so it may miss the last messages of this node. Check whether it "
        + "hangs or is slow.")]
    public static partial void ClosedEarly(ILogger logger, NodeGroups.Protocol.Peer peer);
}
