namespace NodeGroups.Routing;

/// <summary>Sends <see cref="ProxyReport"/>s while exactly one member has not reported. Not thread-safe.</summary>
/// <param name="self">This node.</param>
/// <param name="send">Queues a message for another instance, without calling back.</param>
internal sealed class ProxySender(NodeId self, Action<Member, HolderMessage> send)
{
    private readonly HashSet<(NodeId Receiver, long Epoch, ulong? AgreedView)> _sent = [];
    private long _ownEpoch;

    /// <summary>Sends each report once for each epoch of its receiver.</summary>
    /// <param name="directory">This instance's directory.</param>
    /// <param name="epochs">The epoch of each member that has reported.</param>
    /// <param name="isLast">Whether this instance grants no further key.</param>
    public void Send(KeyDirectory directory, Dictionary<NodeId, long> epochs, bool isLast)
    {
        NodeId subject = directory.LateMember;
        if (isLast || _ownEpoch != directory.Epoch)
        {
            _sent.Clear();
            _ownEpoch = directory.Epoch;
        }

        foreach (GrantLog log in subject.IsNone ? [] : directory.Logs.SinceAgreements)
        {
            ProxyReport? report = null;
            foreach (Member member in directory.View.Members.Where(member => member.Id != self && member.Id != subject))
            {
                long epoch = epochs.GetValueOrDefault(member.Id);
                if (_sent.Add((member.Id, epoch, log.AgreedView)))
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
