using System.Buffers.Binary;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>A host's membership in one group of <see cref="FullLinkScenario"/>. It publishes numbered messages, and checks
/// that those of each publisher arrive in order and without a gap.</summary>
internal sealed class LinkMember
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("load");

    private readonly Referee _referee;
    private readonly Dictionary<NodeId, int> _received = [];
    private readonly ISubscription<ReadOnlyMemory<byte>> _subscription;

    /// <summary>For each member, the first of this one's messages that it has to get.</summary>
    private readonly Dictionary<NodeId, int> _firstOwed = [];

    private LinkMember(Referee referee, TestHost host, IGroup group)
    {
        _referee = referee;
        Host = host;
        Group = group;
        _subscription = group.Subscribe(s_topic);
    }

    public TestHost Host { get; }

    public IGroup Group { get; }

    public int Published { get; private set; }

    /// <param name="referee">The referee.</param>
    /// <param name="host">The host.</param>
    /// <param name="members">The members of the group so far, to which it adds itself.</param>
    /// <param name="name">The name of the group.</param>
    public static async Task JoinAsync(Referee referee, TestHost host, List<LinkMember> members, string name)
    {
        LinkMember member = new(referee, host, await host.Node.JoinAsync(name));
        members.Add(member);
        _ = member.ReadAsync(members);
    }

    public async Task PublishAsync(int bytes)
    {
        // Whoever is in the view before the call is owed the message. Earlier ones are history to it.
        foreach (Member member in Group.View.Members)
        {
            _firstOwed.TryAdd(member.Id, Published + 1);
        }

        byte[] message = new byte[bytes];
        BinaryPrimitives.WriteInt32LittleEndian(message, Published + 1);
        await Group.GossipAsync(s_topic, message);
        Published++;
    }

    /// <summary>Returns whether this member has the last message of a publisher, or is not owed it.</summary>
    public bool HasAllOf(LinkMember publisher) =>
        _received.GetValueOrDefault(publisher.Host.Node.Id) >= publisher.Published || publisher.FirstOwedTo(this) > publisher.Published;

    public override string ToString() => $"{Host} in {Group.Name}";

    private int FirstOwedTo(LinkMember member) => _firstOwed.GetValueOrDefault(member.Host.Node.Id, int.MaxValue);

    private async Task ReadAsync(List<LinkMember> members)
    {
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in _subscription)
        {
            NodeId origin = rumor.Id.Origin;
            LinkMember publisher = members.Find(one => one.Host.Node.Id == origin)!;
            int number = BinaryPrimitives.ReadInt32LittleEndian(rumor.Value.Span);
            int last = _received.GetValueOrDefault(origin);
            if (number <= last || (number > last + 1 && number > publisher.FirstOwedTo(this)))
            {
                _referee.Report($"{this} has message {number} of {publisher.Host} after message {last}.");
            }

            _received[origin] = number;
        }
    }
}
