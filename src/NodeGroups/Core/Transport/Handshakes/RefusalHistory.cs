namespace NodeGroups.Transport;

/// <summary>Keeps the latest connection refusals that point to a configuration mistake, for the node's status. It has
/// one entry for each peer and cause. Thread-safe.</summary>
internal sealed class RefusalHistory(TimeProvider time)
{
    public const int Limit = 8;

    /// <summary>A text that names no cause, so it never replaces an entry's more specific text.</summary>
    public const string EndedDuringTls =
        "the peer closed the connection during the TLS handshake. If it is a node, it has shut down or is overloaded.";

    private const int TextLimit = 300;
    private static readonly TimeSpan s_retention = TimeSpan.FromHours(1);
    private readonly Lock _gate = new();

    /// <summary>The refusals, oldest first.</summary>
    private readonly List<Refusal> _refusals = [];

    /// <summary>Gets the refusals of the last hour, the latest first.</summary>
    public IReadOnlyList<ConnectionRefusal> Latest
    {
        get
        {
            lock (_gate)
            {
                return
                [
                    .. _refusals.Select(one => new ConnectionRefusal(
                        one.Peer, one.Text, one.Count, time.GetElapsedTime(one.At)))
                        .Where(static one => one.Age < s_retention).Reverse(),
                ];
            }
        }
    }

    /// <summary>Adds a refusal. Port scans, health checks and reached limits are ignored, because they are not
    /// configuration mistakes.</summary>
    public void Add(string peer, TransportFailureReason reason, string text)
    {
        if (reason is not (TransportFailureReason.NotEncrypted or TransportFailureReason.NotTrusted
            or TransportFailureReason.WrongCluster or TransportFailureReason.WrongVersion
            or TransportFailureReason.AddressTaken or TransportFailureReason.TooLarge
            or TransportFailureReason.RefusedByPeer))
        {
            return;
        }

        lock (_gate)
        {
            // Do not compare the texts, because some contain the current time.
            int known = _refusals.FindIndex(one => one.Peer == peer && one.Reason == reason);
            int count = known < 0 ? 0 : _refusals[known].Count;
            text = known >= 0 && text == EndedDuringTls ? _refusals[known].Text : text;
            if (known >= 0 || _refusals.Count == Limit)
            {
                _refusals.RemoveAt(Math.Max(0, known));
            }

            string kept = text.Length <= TextLimit ? text : $"{text[..TextLimit]}...";
            _refusals.Add(new Refusal(peer, reason, kept, count + 1, time.GetTimestamp()));
        }
    }

    /// <summary>Removes a refusal after the peer has connected. For example, a peer may try TLS first and then connect
    /// without it.</summary>
    public void Forget(string peer, TransportFailureReason reason)
    {
        lock (_gate)
        {
            _refusals.RemoveAll(one => one.Peer == peer && one.Reason == reason);
        }
    }

    private sealed record Refusal(string Peer, TransportFailureReason Reason, string Text, int Count, long At);
}
