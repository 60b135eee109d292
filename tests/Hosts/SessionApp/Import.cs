using NodeGroups.Delivery;

namespace NodeGroups.SessionApp;

/// <summary>Publishes and reads numbered messages in several groups, and keeps none of them.</summary>
internal sealed class Import(INode node)
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_rows = Topic.CreateBytes("rows");

    private readonly List<IGroup> _groups = [];
    private readonly List<Task<Reading>> _readers = [];

    /// <summary>The number of rows that were published in each group.</summary>
    private readonly List<int> _rows = [];
    private int _published;

    public static void Map(WebApplication app)
    {
        Lazy<Import> import = new(() => new Import(app.Services.GetRequiredService<INode>()));
        app.MapGet("/import/join", (int groups, int members, string readers, int active, int paused) =>
            import.Value.JoinAsync(groups, members, readers, active, paused));
        app.MapGet("/import/publish", (int count, int bytes) => import.Value.PublishAsync(count, bytes));
        app.MapGet("/import/end", () => import.Value.EndAsync());
        app.MapGet("/import/received", () => import.Value.SummarizeAsync());
        app.MapGet("/import/heap", static () => GC.GetTotalMemory(forceFullCollection: true));
    }

    /// <summary>Reads until the last message, which holds the complement of the number of published rows.</summary>
    private static async Task<Reading> ReadAsync(ISubscription<ReadOnlyMemory<byte>> subscription, bool isSlow)
    {
        (int read, int latest, int disordered) = (0, -1, 0);
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in subscription)
        {
            int number = BitConverter.ToInt32(rumor.Value.Span);
            if (number < 0)
            {
                return new Reading(subscription, Math.Max(0, ~number - read), disordered);
            }

            disordered += number <= latest ? 1 : 0;
            (read, latest) = (read + 1, number);
            if (isSlow)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(5));
            }
        }

        throw new InvalidOperationException("The subscription has ended before the import.");
    }

    /// <summary>Ends the subscriptions, and compares what their readers have missed with the loss reports.</summary>
    private async Task<Result> SummarizeAsync()
    {
        (long missed, long unreported, long disordered) = (0, 0, 0);
        foreach (Reading reading in await Task.WhenAll(_readers))
        {
            await reading.Subscription.DisposeAsync();
            LossReport report = await reading.Subscription.WatchLossAsync().SingleOrDefaultAsync() ?? new LossReport();
            missed += reading.Missed;
            unreported += report.MayHaveLostMore ? report.Dropped : Math.Max(0, reading.Missed - report.Lost);
            disordered += reading.Disordered;
        }

        return new Result(missed, unreported, disordered);
    }

    private async Task JoinAsync(int groups, int members, string readers, int active, int paused)
    {
        bool isSlow = readers == "holding";
        GroupOptions options = new() { SlowReceivers = isSlow ? SlowReceiverPolicy.HoldPublishers : SlowReceiverPolicy.DropOldest };
        for (int i = 0; i < groups; i++)
        {
            IGroup group = await node.JoinAsync($"import-{i}", options);
            _groups.Add(group);
            _rows.Add(0);
            _readers.AddRange(Enumerable.Range(0, active).Select(_ => ReadAsync(group.Subscribe(s_rows), isSlow)));
            for (int reader = 0; reader < paused; reader++)
            {
                _ = group.Subscribe(s_rows);
            }
        }

        foreach (IGroup group in _groups)
        {
            await group.WaitForMembersAsync(members);
        }
    }

    private async Task PublishAsync(int count, int bytes)
    {
        for (int i = 0; i < count; i++, _published++)
        {
            int group = _published % _groups.Count;
            try
            {
                byte[] row = new byte[bytes];
                BitConverter.GetBytes(_published / _groups.Count).CopyTo(row, 0);
                await _groups[group].GossipAsync(s_rows, row);
                _rows[group]++;
            }
            catch (Exception exception) when (exception.GetBaseException() is OutOfMemoryException)
            {
                // The publisher knows of this loss. The system test finds the exception in the log.
                await Console.Out.WriteLineAsync($"A row was not published: {nameof(OutOfMemoryException)}");
            }
        }
    }

    private async Task EndAsync()
    {
        for (int group = 0; group < _groups.Count; group++)
        {
            await _groups[group].GossipAsync(s_rows, BitConverter.GetBytes(~_rows[group]));
        }
    }

    private sealed record Reading(ISubscription<ReadOnlyMemory<byte>> Subscription, int Missed, int Disordered);

    private sealed record Result(long Missed, long Unreported, long Disordered);
}
