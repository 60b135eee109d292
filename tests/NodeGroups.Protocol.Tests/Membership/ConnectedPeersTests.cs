using NodeGroups.Protocol.Membership;

namespace NodeGroups.Protocol.Tests.Membership;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ConnectedPeersTests
{
    private readonly DeterministicRandom _random = new(7);
    private readonly MemberTable _table = new(1000);
    private readonly List<Member> _members = [];
    private readonly ConnectedPeers _peers = new();
    private NodeId _self;

    [SetUp]
    public void SetUp()
    {
        for (int i = 0; i < 100; i++)
        {
            Member member = new(
                NodeId.Create(_random), $"n{i}", new NodeAddress("10.0.0.1", 1000 + i), MemberStatus.Alive, 0, []);
            _members.Add(member);
            _table.Set(member, MonotonicTime.Zero);
        }

        _self = _members[0].Id;
    }

    [Test]
    public void Helpers_should_be_neighbours_while_few_are_connected()
    {
        Connect(1, ConnectedPeers.EnoughConnections - 1);
        Assert.That(DrawMany(), Is.EquivalentTo(_table.NeighboursOf(_self)));
    }

    [Test]
    public void Helpers_should_be_connected_if_enough_are()
    {
        Connect(1, 10);
        Assert.That(DrawMany(), Is.EquivalentTo(_members.Skip(1).Take(10).Select(member => member.Id)));
    }

    [Test]
    public void Receivers_should_be_connected_but_for_the_free_one()
    {
        Connect(1, 10);
        HashSet<NodeId> near = [.. _members.Skip(1).Take(10).Select(member => member.Id)];
        HashSet<NodeId> far = [];
        for (int i = 0; i < 5000; i++)
        {
            List<Member> drawn = DrawReceivers(isFree: i % 4 == 0);
            Assert.That(drawn.Select(member => member.Id), Is.Unique);
            Assert.That(drawn, Has.Count.EqualTo(3));
            Assert.That(drawn.Count(member => near.Contains(member.Id)), Is.GreaterThanOrEqualTo(i % 4 == 0 ? 2 : 3));
            far.UnionWith(drawn.Select(member => member.Id).Except(near));
        }

        Assert.That(far, Is.EquivalentTo(_table.NeighboursOf(_self).Except(near)));
    }

    [Test]
    public void Connections_for_updates_should_open_one_after_the_other()
    {
        Connect(1, 1);
        NodeId first = DrawNew();
        Assert.That(DrawNew(), Is.EqualTo(NodeId.None), "the first one still opens");
        _peers.OnSignal(first, PeerSignal.Connected);
        NodeId second = DrawNew();
        Assert.That(second, Is.Not.EqualTo(NodeId.None));
        _peers.OnSignal(second, PeerSignal.TimedOut);
        NodeId[] next = [DrawNew(), DrawNew(), DrawNew()];
        Assert.That(next, Has.Some.Not.EqualTo(NodeId.None), "a dial that failed is over");
    }

    [Test]
    public void A_connection_that_never_opens_should_not_prevent_others_for_long()
    {
        Connect(1, 1);
        HashSet<NodeId> opened = [];
        for (int i = 0; i < 100; i++)
        {
            opened.Add(DrawNew());
        }

        Assert.That(opened, Has.Count.GreaterThan(2));
    }

    [Test]
    public void Unknown_nodes_alone_should_not_look_like_an_empty_cluster()
    {
        for (int i = 0; i < ConnectedPeers.EnoughConnections; i++)
        {
            _peers.OnSignal(NodeId.Create(_random), PeerSignal.Connected);
        }

        Assert.That(Draw(), Has.Count.EqualTo(3));
        DrawReceivers(isFree: true);
        Assert.That(DrawReceivers(isFree: false), Has.Count.EqualTo(3));
    }

    [Test]
    public void A_connection_that_ended_should_be_drawn_no_more_but_remembered()
    {
        Connect(1, 12);
        _peers.OnSignal(_members[1].Id, PeerSignal.Reset);
        _peers.OnSignal(_members[1].Id, PeerSignal.Closed);
        _peers.OnSignal(_members[50].Id, PeerSignal.Refused);
        Assert.That(_peers.Count, Is.EqualTo(11));
        Assert.That(DrawMany(), Does.Not.Contain(_members[1].Id));
        Assert.That(_peers.HasMet(_members[1].Id), Is.True);
        Assert.That(_peers.HasMet(_members[50].Id), Is.False);
        _peers.OnSignal(_members[1].Id, PeerSignal.Connected);
        Assert.That(DrawMany(), Does.Contain(_members[1].Id));
    }

    [Test]
    public void A_member_that_is_gone_should_be_forgotten()
    {
        Connect(1, 12);
        _peers.Forget(_members[1].Id);
        _peers.Forget(_members[99].Id);
        Assert.That(_peers.HasMet(_members[1].Id), Is.False);
        Assert.That(_peers.Count, Is.EqualTo(11));
    }

    private void Connect(int first, int count)
    {
        foreach (Member member in _members.Skip(first).Take(count))
        {
            _peers.OnSignal(member.Id, PeerSignal.Connected);
            _peers.OnSignal(member.Id, PeerSignal.Connected);
        }
    }

    private List<Member> Draw() => _peers.Draw(3, _table, _self, _self, _random);

    private List<Member> DrawReceivers(bool isFree) => _peers.DrawReceivers(3, isFree, _table, _self, _random);

    /// <summary>Draws receivers, and returns the one that is not connected; none if all are.</summary>
    private NodeId DrawNew() => DrawReceivers(isFree: false)
        .Select(member => member.Id).FirstOrDefault(id => !_peers.IsConnected(id));

    private HashSet<NodeId> DrawMany()
    {
        HashSet<NodeId> all = [];
        for (int i = 0; i < 300; i++)
        {
            all.UnionWith(Draw().Select(member => member.Id));
        }

        return all;
    }
}
