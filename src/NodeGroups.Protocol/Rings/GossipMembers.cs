using System.Numerics;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The members of one view that can get gossip: those with a known id.</summary>
internal sealed class GossipMembers
{
    /// <summary>The largest group in which all members give receipts, which need a connection to each.</summary>
    public const int MostWithReceipts = 256;

    private const int FoundPlaces = 256;

    private readonly Peer[] _members;
    private readonly GroupView _view;
    private readonly ulong[] _states;
    private readonly uint[] _stamps;
    private readonly PeerSampler _sampler;

    /// <summary>Recent results of <see cref="IndexOf"/>, by the hash of the id.</summary>
    private readonly int[] _found;
    private StreamPeer[]? _streams;
    private NodeId[]? _neighbours;
    private int _knowingStreams;

    /// <summary>Creates the table of a view.</summary>
    /// <param name="view">The view.</param>
    /// <param name="self">This node.</param>
    /// <param name="former">The previous table, whose strategy states are copied; or null.</param>
    public GossipMembers(GroupView view, NodeId self, GossipMembers? former)
    {
        _view = view;
        _members = Array.ConvertAll([.. view.Members.Where(IsAddressable)], static member => member.ToPeer());
        _states = Array.ConvertAll(
            _members, peer => former?.IndexOf(peer.Id) is >= 0 and int before ? former._states[before] : 0);
        _streams = former?._streams is not { } streams ? null : Array.ConvertAll(
            _members, peer => former.IndexOf(peer.Id) is >= 0 and int before ? streams[before] : default);
        _stamps = new uint[_members.Length];

        _found = new int[BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(8 * _members.Length, 1, FoundPlaces))];
        SelfIndex = IndexOf(self);
        _sampler = new PeerSampler(_members.Length, SelfIndex);
        Rings = new RingTable(_members);
    }

    /// <summary>Gets the number of members.</summary>
    public int Count => _members.Length;

    /// <summary>Gets the number of members without this node.</summary>
    public int PeerCount => SelfIndex >= 0 ? _members.Length - 1 : _members.Length;

    /// <summary>Gets the index of this node; negative if it is not a member.</summary>
    public int SelfIndex { get; }

    /// <summary>Gets the rings.</summary>
    public RingTable Rings { get; }

    /// <summary>Gets a member.</summary>
    public ref readonly Peer this[int index] => ref _members[index];

    /// <summary>Gets the strategy's bits for a member.</summary>
    public ref ulong StateOf(int index) => ref _states[index];

    /// <summary>Gets what is known of a member for fast streams.</summary>
    public ref StreamPeer StreamOf(int index) => ref (_streams ??= new StreamPeer[_members.Length])[index];

    /// <summary>Gets the index of the member at the end of a way from this node, which must be a member.</summary>
    public int Reach((int Ring, int Step) way) =>
        Rings.MemberAt(way.Ring, (Rings.PositionOf(way.Ring, SelfIndex) + way.Step) % Count);

    /// <summary>Returns whether this node, which must be a member, asks another one for receipts: all do, but in a very
    /// large group only its neighbours.</summary>
    public bool GivesReceipts(int index) => index != SelfIndex && (Count <= MostWithReceipts
        || (_neighbours ??= Neighbours.Find(_members[SelfIndex].Id, _view.Members)).Contains(_members[index].Id));

    /// <summary>Returns whether a member is suspected to have failed.</summary>
    public bool IsSuspected(int index) => _view.Find(_members[index].Id)?.Status == MemberStatus.Suspect;

    /// <summary>Returns whether all other members know runs.</summary>
    public bool DoAllKnowStreams()
    {
        while (_knowingStreams < Count
            && (_knowingStreams == SelfIndex || _streams?[_knowingStreams].KnowsStreams == true))
        {
            _knowingStreams++;
        }

        return _knowingStreams == Count;
    }

    /// <summary>Marks a member with a stamp; returns false if it has that stamp already.</summary>
    public bool TryStamp(int index, uint stamp)
    {
        bool isNew = _stamps[index] != stamp;
        _stamps[index] = stamp;
        return isNew;
    }

    /// <summary>Draws distinct peers.</summary>
    public int Draw(Span<NodeId> destination, DeterministicRandom random)
    {
        ReadOnlySpan<int> drawn = _sampler.Draw(destination.Length, random);
        for (int i = 0; i < drawn.Length; i++)
        {
            destination[i] = _members[drawn[i]].Id;
        }

        return drawn.Length;
    }

    /// <summary>Finds the index of a node; negative if it is not a member.</summary>
    public int IndexOf(NodeId id)
    {
        ref int found = ref _found[(int)(id.High ^ id.Low) & (_found.Length - 1)];
        return (uint)found < (uint)_members.Length && _members[found].Id == id
            ? found
            : found = _members.AsSpan().BinarySearch(new NodeIdOrder(id));
    }

    private static bool IsAddressable(Member member) => member.IsPresent && !member.Id.IsNone;
}
