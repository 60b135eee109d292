namespace NodeGroups.Routing;

/// <summary>Sends <see cref="ProxyReport"/>s, each once for each epoch of its receiver. Not thread-safe.</summary>
/// <param name="self">This node.</param>
/// <param name="directory">This instance's directory.</param>
/// <param name="epochs">The epoch of each member to which this instance has reported.</param>
/// <param name="send">Queues a message for another instance, without calling back.</param>
internal sealed class ProxySender(
    NodeId self, KeyDirectory directory, Dictionary<NodeId, long> epochs, Action<Member, HolderMessage> send)
{
    private const int LastSubjectsLimit = 4;

    private readonly HashSet<(NodeId Subject, NodeId Receiver, long Epoch, ulong? AgreedView)> _sent = [];
    private long _ownEpoch;
    private NodeId _lastLateMember;

    /// <summary>Reports to all instances while exactly one member has not reported.</summary>
    /// <param name="isLast">Whether this instance grants no further key.</param>
    public void Send(bool isLast)
    {
        if (isLast || _ownEpoch != directory.Epoch)
        {
            _sent.Clear();
            _ownEpoch = directory.Epoch;
        }

        if (directory.LateMember is { IsNone: false } late)
        {
            _lastLateMember = late;
        }

        // At a shutdown, a member that was slow before can also be slow for the next owners, even if it has reported or
        // was declared dead here. It comes first, because no member has reported just after a change of the view.
        IEnumerable<NodeId> subjects = isLast
            ? [_lastLateMember, .. directory.View.Ids.Where(member => !directory.HasReported(member))]
            : [directory.LateMember];
        foreach (NodeId subject in subjects.Where(static member => !member.IsNone).Distinct().Take(LastSubjectsLimit))
        {
            Send(subject, directory.View.Members, directory.Logs.ToReport, isLast);
        }
    }

    /// <summary>Answers a proxy report for this epoch. Its sender lacks a report that this instance may have.</summary>
    /// <remarks>The log since an agreement in this epoch is left out. The sender has missed that agreement, and could
    /// mistake it for an earlier one in the same view.</remarks>
    public void Answer(Member sender, NodeId subject)
    {
        Send(isLast: false);
        if (subject != self)
        {
            IEnumerable<GrantLog> logs = directory.Logs.SinceAgreements
                .Where(log => !directory.IsAgreed || log.AgreedView != directory.View.Hash);
            Send(subject, [sender], logs, isLast: false);
        }
    }

    private void Send(NodeId subject, IReadOnlyList<Member> receivers, IEnumerable<GrantLog> logs, bool isLast)
    {
        foreach (GrantLog log in logs)
        {
            ProxyReport? report = null;
            foreach (Member member in receivers.Where(member => member.Id != self && member.Id != subject))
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
