using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using NodeGroups;
using NodeGroups.Channels;

namespace PresenceSample;

/// <summary>One connection of a user to a room. A user can have several, on any instances.</summary>
public sealed record Visit(string Room, string User, string ConnectionId);

/// <summary>A user's first connection to a room has opened, or the last one has closed.</summary>
public sealed record PresenceChange(string Room, string User, bool IsOnline);

/// <summary>Tracks who is online in which room. Each instance owns its visits, and sends the others a snapshot and
/// then every change. A copy of an instance's visits ends with that instance. Thread-safe.</summary>
public sealed class PresenceTracker(INode node, TimeProvider time) : BackgroundService, IChannelReceiver
{
    private readonly Lock _lock = new();
    private readonly HashSet<Visit> _own = [];
    private readonly Dictionary<NodeId, HashSet<Visit>> _copies = [];
    private readonly HashSet<NodeId> _upToDate = [];
    private readonly Dictionary<(string Room, string User), int> _connections = [];
    private readonly Channel<PresenceChange> _changes = Channel.CreateUnbounded<PresenceChange>();
    private INodeChannel? _channel;

    private enum Kind { Join, Leave, Snapshot, SnapshotAndRequest }

    /// <summary>Gets the joins and leaves of all instances. They are queued until you read them.</summary>
    public ChannelReader<PresenceChange> Changes => _changes.Reader;

    public string[] GetUsers(string room)
    {
        lock (_lock)
        {
            return [.. _connections.Keys.Where(key => key.Room == room).Select(key => key.User).Order()];
        }
    }

    public void Join(Visit visit) => Publish(new Update(Kind.Join, [visit]));

    public void Leave(Visit visit) => Publish(new Update(Kind.Leave, [visit]));

    void IChannelReceiver.OnMessage(Member sender, ReadOnlyMemory<byte> message)
    {
        Update update = JsonSerializer.Deserialize<Update>(message.Span)!;
        lock (_lock)
        {
            // A message can arrive after OnMemberLost, and must not bring a failed member's users back.
            bool isMember = _channel?.Members.Any(member => member.Id == sender.Id) == true;
            if (isMember && update.Kind is (Kind.Snapshot or Kind.SnapshotAndRequest))
            {
                _copies.TryAdd(sender.Id, []);
                _upToDate.Add(sender.Id);
            }

            if (_copies.TryGetValue(sender.Id, out HashSet<Visit>? copy))
            {
                Apply(copy, update);
            }

            if (update.Kind == Kind.SnapshotAndRequest)
            {
                Send([sender], new Update(Kind.Snapshot, [.. _own]));
            }
        }
    }

    void IChannelReceiver.OnGap(Member sender)
    {
        lock (_lock)
        {
            _upToDate.Remove(sender.Id);
        }
    }

    void IChannelReceiver.OnMemberLost(Member member)
    {
        lock (_lock)
        {
            _upToDate.Remove(member.Id);
            if (_copies.Remove(member.Id, out HashSet<Visit>? copy))
            {
                Apply(copy, new Update(Kind.Snapshot, []));
            }
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using INodeChannel channel = await node.OpenChannelAsync("presence", this, stoppingToken);
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1), time);
        do
        {
            // Exchange snapshots with each member that is new, has returned after a failure, or has had a gap.
            lock (_lock)
            {
                _channel = channel;
                foreach (Member member in channel.Members.Where(member => !_upToDate.Contains(member.Id)))
                {
                    Send([member], new Update(Kind.SnapshotAndRequest, [.. _own]));
                }
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private void Publish(Update update)
    {
        lock (_lock)
        {
            Apply(_own, update);
            Send(_channel?.Recipients ?? [], update);
        }
    }

    // A channel keeps the order of the calls without an await, so the lock puts snapshots and changes in order.
    private void Send(IEnumerable<Member> members, Update update)
    {
        byte[] message = JsonSerializer.SerializeToUtf8Bytes(update);
        try
        {
            foreach (Member member in members)
            {
                _ = _channel?.SendAsync(member, message).AsTask();
            }
        }
        catch (ObjectDisposedException)
        {
            // This instance is shutting down, and the others remove all its visits.
        }
    }

    private void Apply(HashSet<Visit> visits, Update update)
    {
        Visit[] added = update.Kind == Kind.Leave ? [] : update.Visits;
        Visit[] removed = update.Kind switch
        {
            Kind.Join => [],
            Kind.Leave => update.Visits,
            _ => [.. visits.Except(update.Visits)],
        };

        // Add first, so that a user who has only changed connections stays online.
        foreach (Visit visit in added)
        {
            if (visits.Add(visit))
            {
                Count(visit, +1);
            }
        }

        foreach (Visit visit in removed)
        {
            if (visits.Remove(visit))
            {
                Count(visit, -1);
            }
        }
    }

    private void Count(Visit visit, int difference)
    {
        _connections.Remove((visit.Room, visit.User), out int before);
        int after = before + difference;
        if (after > 0)
        {
            _connections.Add((visit.Room, visit.User), after);
        }

        if (before == 0 || after == 0)
        {
            _changes.Writer.TryWrite(new PresenceChange(visit.Room, visit.User, IsOnline: after > 0));
        }
    }

    private sealed record Update(Kind Kind, Visit[] Visits);
}
