using NodeGroups.Protocol;
using NodeGroups.Protocol.Calls;

namespace NodeGroups.Tests.Calls;

public sealed class OutgoingTableTests
{
    private static readonly string[] Hosts = ["10.0.0.1", "10.0.0.2", "::1", "one.example", "two.example"];

    private readonly List<OutgoingCalls> _peers = [];
    private readonly List<PendingCall> _waiting = [];
    private DeterministicRandom _random = new(0);
    private OutgoingTable _table = NewTable();

    [Test]
    [Sweep]
    public void Table_should_find_what_a_search_among_all_peers_finds([Range(1, 20)] int seed)
    {
        _random = new DeterministicRandom((ulong)seed);
        _table = NewTable();
        _peers.Clear();
        _waiting.Clear();
        for (int i = 0; i < 3_000; i++)
        {
            switch (Next(4))
            {
                case 0:
                    Call(NextPeer());
                    break;
                case 1 when _waiting.Count > 0:
                    PendingCall ended = _waiting[Next(_waiting.Count)];
                    _waiting.Remove(ended);
                    _table.Remove(ended);
                    break;
                case 2 when _peers.Find(peer => peer.Count == 0) is { } silent:
                    _peers.Remove(silent);
                    _table.Forget(silent);
                    break;
                default:
                    CompareLost(NextPeer(), isAddressTaken: Next(2) == 0);
                    CompareAnswer(NextPeer());
                    break;
            }

            Assert.That(_table.Count, Is.EqualTo(_peers.Count));
        }
    }

    private static OutgoingTable NewTable() => new(new MachineSettings
    {
        Id = new NodeId(9, 9),
        Name = "self",
        Address = new NodeAddress("10.0.0.9", 1),
        RandomSeed = 5,
    });

    private int Next(int limit) => (int)(_random.NextUInt64() % (ulong)limit);

    /// <summary>One of a few peers at one of a few addresses; half of them without an id.</summary>
    private Peer NextPeer()
    {
        int id = Next(8);
        return new(id < 4 ? NodeId.None : new NodeId(1, (ulong)id), new NodeAddress(Hosts[Next(5)], 1 + Next(2)));
    }

    private void Call(Peer target)
    {
        OutgoingCalls peer = _table.GetOrAdd(target)!;
        if (!_peers.Contains(peer))
        {
            _peers.Add(peer);
        }

        Assert.That(peer.Target, Is.EqualTo(target));
        PendingCall call = new() { Token = 1, CallId = _table.NextCallId(peer), Owner = peer };
        _table.Add(call);
        _waiting.Add(call);
    }

    private void CompareLost(Peer lost, bool isAddressTaken)
    {
        IEnumerable<OutgoingCalls> expected = _peers.Where(peer => peer.Target.Id.IsNone || lost.Id.IsNone
            ? !isAddressTaken && peer.Target.Address == lost.Address
            : peer.Target.Id == lost.Id);
        Assert.That(_table.FindAll(lost, isAddressTaken), Is.EquivalentTo(expected), $"{lost}");
    }

    /// <summary>The peer answers each call that waits, its own and those of others.</summary>
    private void CompareAnswer(Peer from)
    {
        foreach (PendingCall call in _waiting)
        {
            Peer target = call.Owner.Target;
            bool isByName = target.Address.Host.EndsWith("example", StringComparison.Ordinal);
            bool isIts = target.Id.IsNone
                ? target.Address == from.Address || (isByName && target.Address.Port == from.Address.Port)
                : target.Id == from.Id;
            PendingCall? found = _table.FindCall(from, call.CallId);
            Assert.That(found == call, Is.EqualTo(isIts), $"{target} answered by {from}");
        }
    }
}
