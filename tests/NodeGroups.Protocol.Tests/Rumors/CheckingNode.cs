using NodeGroups.Gossip;
using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;

namespace NodeGroups.Tests.Gossip;

/// <summary>Node 0 of a group, which checks its links every 2.5 seconds. It runs neither probes nor rounds of repair,
/// which would make up for a broken check by chance. Its peers answer only pings.</summary>
internal sealed class CheckingNode
{
    private static readonly GroupGossipOptions s_push = new(GossipStrategies.Push(), Fanout.Constant(3));

    private readonly MemberTable _table = new(ProtocolLimits.Members);
    private readonly Dictionary<NodeId, int> _numbers = [];
    private readonly GroupName _group;
    private readonly List<NodeId> _queried = [];
    private IReadOnlyList<Member> _view = [];

    public CheckingNode(int members, string group = "g")
    {
        _group = group;
        Links = new PeerLinks(Probe.Settings.Gossip, Probe.Settings.Membership.ProbeInterval, _table, Query);
        SetView(Enumerable.Range(0, members));
    }

    public GossipProbe Probe { get; } = new(0);

    public PeerLinks Links { get; }

    public HashSet<int> Unreachable { get; } = [];

    /// <summary>Gets or sets whether queries have no result yet, as in a late process.</summary>
    public bool IsLate { get; set; }

    public double Seconds { get; set; }

    public MonotonicTime Now => GossipProbe.At(Seconds);

    public IEnumerable<ProtocolNotice> Warnings =>
        Probe.Notices.Where(static notice => notice.Kind == ProtocolNoticeKind.GroupCutOff);

    /// <summary>Replaces the group's members. Those that leave it stay in the cluster.</summary>
    public void SetView(params IEnumerable<int> members)
    {
        SetStatus(MemberStatus.Alive, members);
        GroupViewChange change = GossipProbe.View(_group, 1, [.. members]);
        Member[] left = [.. _view.Where(member => !change.Current.Contains(member.Id))];
        _view = change.Current.Members;
        Probe.Engine.SetView(change with { Left = left }, s_push, Now);
    }

    /// <summary>Adds or changes members of the cluster.</summary>
    public void SetStatus(MemberStatus status, params IEnumerable<int> members)
    {
        foreach (int number in members)
        {
            Peer peer = GossipProbe.PeerOf(number);
            _numbers[peer.Id] = number;
            _table.Set(new Member(peer.Id, $"n{number}", peer.Address, status, 0, []), Now);
            Probe.ClusterMembers.Add(peer.Id);
        }
    }

    /// <summary>Receives a message of membership that answers no ping.</summary>
    public void ReceiveUpdate(int from) => Links.OnReceived(GossipProbe.IdOf(from), isReply: false, Now);

    /// <summary>Forgets what was sent so far, and lets time pass.</summary>
    public void Run(double seconds)
    {
        Probe.Sent.Clear();
        for (double end = Seconds + seconds; Seconds < end;)
        {
            Seconds += Links.Interval.TotalSeconds;
            Check();
        }
    }

    /// <summary>Returns the receiver of each message of a type since the last run started.</summary>
    public int[] ReceiversOf<T>() =>
        [.. Probe.Sent.Where(static sent => sent.Message is T).Select(sent => _numbers[sent.To.Id])];

    private void Query(Member member)
    {
        _queried.Add(member.Id);
        ((IEffects)Probe).Send(member.ToPeer(), new Ping(1, []));
    }

    private void Check()
    {
        if (!IsLate)
        {
            _queried.ForEach(Links.OnSilent);
            _queried.Clear();
        }

        int earlierPings = ReceiversOf<Ping>().Length;
        Assert.That(Links.TryStartCheck(Now), Is.True);
        Probe.Engine.Check(Links, Now);
        Links.EndCheck();
        foreach (int peer in ReceiversOf<Ping>().Skip(earlierPings).Except(Unreachable))
        {
            Links.OnReceived(GossipProbe.IdOf(peer), isReply: true, Now);
        }
    }
}
