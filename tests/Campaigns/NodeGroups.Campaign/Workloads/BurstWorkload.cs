using System.Buffers.Binary;
using NodeGroups.Delivery;

namespace NodeGroups.Campaign;

/// <summary>Publishes numbered messages: single ones, bursts and large ones. Each arrives whole, once and in order, or
/// its loss is told.</summary>
internal sealed class BurstWorkload(IServiceProvider services) : Workload(services)
{
    private const int NumberAt = NodeId.SizeInBytes;
    private const int TimeAt = NumberAt + sizeof(long);
    private const int HeaderBytes = TimeAt + sizeof(long);

    /// <summary>Publishers that have ended are forgotten after this time, when no node keeps their messages.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromHours(2);

    private static readonly Topic<ReadOnlyMemory<byte>> s_notes = Topic.CreateBytes("notes");

    private readonly Dictionary<NodeId, LastNote> _lastNotes = [];
    private long _published;
    private long _lossesTold;

    /// <summary>Checks that new messages of each node reach every other, with no loss between them.</summary>
    public override async Task CheckAllAsync()
    {
        BurstWorkload[] running = Shop.FindReady<BurstWorkload>();
        foreach (BurstWorkload publisher in running)
        {
            await publisher.PublishAsync(HeaderBytes);
        }

        (NodeId Origin, long Number)[] last = [.. running.Select(static one => (one.Node.Id, one._published))];

        // A message waits behind a missing one until that is given up, at the latest after the retention of a minute.
        await Referee.Cluster.UntilAsync(
            () => running.All(one => last.All(sent => one.NumberFrom(sent.Origin) >= sent.Number)),
            TimeSpan.FromSeconds(90));
    }

    public override async Task RunAsync(CancellationToken stopping)
    {
        await using ISubscription<ReadOnlyMemory<byte>> notes = Instance.Group.Subscribe(s_notes);
        await RunAllAsync(ReadAsync(notes, stopping), WatchLossAsync(notes, stopping));
    }

    public override async Task ServeAsync()
    {
        (int count, int bytes) = Referee.Random.Next(1000) switch
        {
            < 2 => (3000, HeaderBytes),
            < 30 => (1, Referee.Random.Next(70_000, 300_000)),
            < 100 => (Referee.Random.Next(2, 60), Referee.Random.Next(HeaderBytes, 2000)),
            _ => (1, Referee.Random.Next(HeaderBytes, 200)),
        };

        for (int i = 0; i < count; i++)
        {
            await PublishAsync(bytes);
        }

        // It must wait for a large one.
        await PublishAsync(HeaderBytes);
    }

    private static byte FillerOf(long number, int index) => (byte)(number + (index * 31) + (index >> 8));

    private long NumberFrom(NodeId origin) => _lastNotes.GetValueOrDefault(origin).Number;

    private async Task PublishAsync(int bytes)
    {
        long number = ++_published;
        byte[] note = new byte[bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(note, Node.Id.High);
        BinaryPrimitives.WriteUInt64LittleEndian(note.AsSpan(8), Node.Id.Low);
        BinaryPrimitives.WriteInt64LittleEndian(note.AsSpan(NumberAt), number);
        BinaryPrimitives.WriteInt64LittleEndian(note.AsSpan(TimeAt), Now.Ticks);
        for (int i = HeaderBytes; i < bytes; i++)
        {
            note[i] = FillerOf(number, i);
        }

        await Instance.Group.GossipAsync(s_notes, note);
    }

    private async Task ReadAsync(ISubscription<ReadOnlyMemory<byte>> notes, CancellationToken stopping)
    {
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in notes.WithCancellation(stopping))
        {
            long number = ReadNumber(rumor);
            TimeSpan published = new(BinaryPrimitives.ReadInt64LittleEndian(rumor.Value.Span[TimeAt..]));
            if (_lastNotes.TryGetValue(rumor.Origin, out LastNote earlier))
            {
                CheckOrder(rumor, number, earlier);
            }
            else
            {
                ForgetOld();
                earlier = new LastNote { FirstArrival = Now };
            }

            _lastNotes[rumor.Origin] = earlier with { Number = number, Published = published };
        }
    }

    private long ReadNumber(Rumor<ReadOnlyMemory<byte>> rumor)
    {
        ReadOnlySpan<byte> note = rumor.Value.Span;
        NodeId origin = new(
            BinaryPrimitives.ReadUInt64LittleEndian(note), BinaryPrimitives.ReadUInt64LittleEndian(note[8..]));
        long number = BinaryPrimitives.ReadInt64LittleEndian(note[NumberAt..]);
        bool isWhole = origin == rumor.Origin;
        for (int i = HeaderBytes; i < note.Length; i++)
        {
            isWhole &= note[i] == FillerOf(number, i);
        }

        if (!isWhole)
        {
            Report($"The message {rumor.Id} is not what was published.");
        }

        return number;
    }

    private void CheckOrder(Rumor<ReadOnlyMemory<byte>> rumor, long number, LastNote earlier)
    {
        long missing = number - earlier.Number - 1;
        if (missing < 0)
        {
            Report($"The message {number} of {rumor.Origin} came after its message {earlier.Number}.");
        }
        else if (earlier.Published < earlier.FirstArrival)
        {
            // What was published before a node heard of its publisher may have gaps that are not the node's loss.
        }
        else if (missing > rumor.LostBefore + rumor.DroppedBefore)
        {
            Report($"{missing} messages are missing before {rumor.Id}, but only {rumor.LostBefore} are told as lost.");
        }
        else if (missing > 0 && Referee.IsCalmSince(earlier.Published - TimeSpan.FromSeconds(90)))
        {
            Report($"{missing} messages before {rumor.Id} were lost without a fault.");
        }

        _lossesTold += rumor.LostBefore;
    }

    /// <summary>Checks that the reports count at least the losses that messages have told of.</summary>
    private async Task WatchLossAsync(ISubscription<ReadOnlyMemory<byte>> notes, CancellationToken stopping)
    {
        long reported = 0;
        await RunAllAsync(CountAsync(), RepeatAsync(CompareAsync, stopping));

        async Task CountAsync()
        {
            await foreach (LossReport report in notes.WatchLossAsync(stopping))
            {
                reported += report.Lost;
            }
        }

        async Task CompareAsync(CancellationToken cancellationToken)
        {
            long told = _lossesTold;
            await Task.Delay(TimeSpan.FromSeconds(10), Clock, cancellationToken);
            if (reported < told)
            {
                Report($"Messages told of {told} losses, but WatchLossAsync of only {reported}.");
            }
        }
    }

    private void ForgetOld()
    {
        foreach ((NodeId origin, LastNote note) in _lastNotes)
        {
            if (Now - note.Published > s_memory)
            {
                _lastNotes.Remove(origin);
            }
        }
    }

    /// <summary>The latest message of a publisher, and when its first one arrived.</summary>
    private readonly record struct LastNote(long Number, TimeSpan Published, TimeSpan FirstArrival);
}
