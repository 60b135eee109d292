namespace NodeGroups.Routing;

/// <summary>Sends <see cref="ProxyReport"/>s while exactly one member has not reported. Not thread-safe.</summary>
/// <param name="self">This node.</param>
/// <param name="send">Queues a message for another instance, without calling back.</param>
internal sealed class ProxySender(NodeId self, Action<Member, HolderMessage> send)
{
    private const int LastSubjectsLimit = 4;

    private readonly HashSet<(NodeId Subject, NodeId Receiver, long Epoch, ulong? AgreedView)> _sent = [];
    private long _ownEpoch;
    private NodeId _lastLate;

    /// <summary>Sends each report once for each epoch of its receiver.</summary>
    /// <param name="directory">This instance's directory.</param>
    /// <param name="epochs">The epoch of each member that has reported.</param>
    /// <param name="isLast">Whether this instance grants no further key.</param>
    public void Send(KeyDirectory directory, Dictionary<NodeId, long> epochs, bool isLast)
    {
        if (isLast || _ownEpoch != directory.Epoch)
        {
            _sent.Clear();
            _ownEpoch = directory.Epoch;
        }

        NodeId late = directory.LateMember;
        _lastLate = late.IsNone ? _lastLate : late;

        // At a shutdown, a member that was slow before can also be slow for the next owners.
        IEnumerable<NodeId> subjects = directory.View.Ids.Where(member =>
            isLast ? member == _lastLate || !directory.HasReported(member) : member == late);
        foreach (NodeId subject in subjects.Take(LastSubjectsLimit))
        {
            foreach (GrantLog log in directory.Logs.SinceAgreements)
            {
                Send(subject, log);
            }
        }

        void Send(NodeId subject, GrantLog log)
        {
            ProxyReport? report = null;
            foreach (Member member in directory.View.Members.Where(member => member.Id != self && member.Id != subject))
            {
                long epoch = epochs.GetValueOrDefault(member.Id);
                if (_sent.Add((subject, member.Id, epoch, log.AgreedView)))
                {
                    report ??= log.CreateReport(subject, directory.FindKeys(subject));
                    send(member, new HolderMessage(HolderMessageKind.ProxyReport, directory.View.Hash)
                    {
                        Number = epoch,
                        Proxy = isLast ? report with { Departed = [.. report.Departed, self] } : report,
                    });
                }
            }
        }
    }
}
