namespace NodeGroups.Campaign;

/// <summary>The rule for one kind of message at one receiver: each that is sent while the receiver is ready arrives
/// once and in its sender's order. Only after a fault, or if one of the two is sick, may it be reported as lost
/// instead.</summary>
/// <param name="shop">The application.</param>
/// <param name="receiver">The receiver's node.</param>
/// <param name="kind">The kind of message, for the text of a violation.</param>
internal sealed class DeliveryRule(Shop shop, INode receiver, string kind)
{
    /// <summary>The time in which a message can still be on its way when its sender is killed.</summary>
    private static readonly TimeSpan s_underWay = TimeSpan.FromSeconds(3);

    /// <summary>The time in which a message must arrive without a fault, also at a slow instance.</summary>
    private static readonly TimeSpan s_arrival = TimeSpan.FromSeconds(10);

    private readonly Dictionary<long, Owed> _owed = [];
    private readonly Dictionary<NodeId, long> _latest = [];

    /// <summary>The senders of which a gap was reported, and from which nothing has arrived since.</summary>
    private readonly HashSet<NodeId> _unheard = [];
    private long _countedLosses;

    public void OnSent(INode sender, long number)
    {
        if (!shop.Ward.AreStrangers(sender, receiver))
        {
            _owed.Add(number, new Owed(sender.Id, sender.Name, shop.Now));
        }
    }

    /// <summary>Records that the sender has got an exception for a message.</summary>
    public void OnRefused(long number) => _owed.Remove(number);

    public void OnReceived(NodeId sender, long number)
    {
        long latest = _latest.GetValueOrDefault(sender);
        if (number <= latest)
        {
            shop.Referee.Report($"{receiver.Name} has got {kind} {number} after {latest} of the same sender.");
        }

        _latest[sender] = number;
        _unheard.Remove(sender);
        _owed.Remove(number);
    }

    public void OnKilled(NodeId sender)
    {
        foreach (Owed owed in _owed.Values.Where(owed => owed.Sender == sender))
        {
            owed.WasSenderKilled = shop.Now - owed.Sent < s_underWay;
        }
    }

    public void OnLossCounted(long count) => _countedLosses += count;

    /// <summary>Records a report that an unknown number of messages may be missing.</summary>
    public void OnGap(Func<NodeId, bool> concernsSender)
    {
        IEnumerable<NodeId> senders = shop.Ready.Select(static one => one.Node.Id).Concat(shop.Ward.Stopping);
        _unheard.UnionWith(senders.Where(IsOutOfTouch).Where(concernsSender));
        foreach (Owed owed in _owed.Values.Where(owed => concernsSender(owed.Sender)))
        {
            owed.IsReported = true;
        }
    }

    /// <summary>Checks the messages that have had their time.</summary>
    public void Check()
    {
        foreach ((long number, Owed owed) in _owed.Where(pair => pair.Value.Sent < shop.Now - s_arrival))
        {
            if (shop.Ward.IsLate(receiver.Id) || shop.Ward.IsLate(owed.Sender))
            {
                continue;
            }

            // The report of a sender's loss also covers what it sends later, if it never returns.
            owed.IsReported |= _unheard.Contains(owed.Sender) && !receiver.All.View.Contains(owed.Sender);
            string loss = $"{receiver.Name} lacks {kind} {number}, which {owed.SenderName} sent at {owed.Sent}";
            if (!IsSickWith(owed.Sender) && !owed.WasSenderKilled && !shop.Ward.HadFaultSince(owed.Sent))
            {
                shop.Referee.Report($"{loss}, without a fault.");
            }
            else if (!owed.IsReported && --_countedLosses < 0)
            {
                shop.Referee.Report($"{loss}, and no loss is reported.");
            }

            _owed.Remove(number);
        }

        _countedLosses = 0;
    }

    private bool IsOutOfTouch(NodeId sender) => IsSickWith(sender) || !receiver.All.View.Contains(sender);

    private bool IsSickWith(NodeId sender) => shop.Ward.IsSick(receiver.Id) || shop.Ward.IsSick(sender);

    private sealed record Owed(NodeId Sender, string SenderName, TimeSpan Sent)
    {
        public bool WasSenderKilled { get; set; }

        public bool IsReported { get; set; }
    }
}
