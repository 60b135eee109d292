namespace NodeGroups.SessionApp;

/// <summary>Publishes and reads numbered messages in several groups, and keeps none of them.</summary>
internal sealed class Import(INode node)
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_rows = Topic.CreateBytes("rows");

    private readonly List<IGroup> _groups = [];
    private readonly List<Task<int>> _readers = [];
    private int _published;

    public static void Map(WebApplication app)
    {
        Lazy<Import> import = new(() => new Import(app.Services.GetRequiredService<INode>()));
        app.MapGet("/import/join", (int groups, int members, int count, string readers, int active, int paused) =>
            import.Value.JoinAsync(groups, members, count, readers, active, paused));
        app.MapGet("/import/publish", (int count, int bytes) => import.Value.PublishAsync(count, bytes));
        app.MapGet("/import/received", async () => (await Task.WhenAll(import.Value._readers)).Sum());
        app.MapGet("/import/heap", static () => GC.GetTotalMemory(forceFullCollection: true));
    }

    /// <returns>How many messages have arrived in their order, before the first gap.</returns>
    private static async Task<int> ReadAsync(ISubscription<ReadOnlyMemory<byte>> subscription, int count, bool isSlow)
    {
        int read = 0;
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in subscription)
        {
            if (BitConverter.ToInt32(rumor.Value.Span) != read || ++read == count)
            {
                break;
            }

            if (isSlow)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(5));
            }
        }

        return read;
    }

    private async Task JoinAsync(int groups, int members, int count, string readers, int active, int paused)
    {
        bool isSlow = readers == "holding";
        GroupOptions options = new() { SlowReceivers = isSlow ? SlowReceiverPolicy.HoldPublishers : SlowReceiverPolicy.DropOldest };
        for (int i = 0; i < groups; i++)
        {
            IGroup group = await node.JoinAsync($"import-{i}", options);
            _groups.Add(group);
            _readers.AddRange(
                Enumerable.Range(0, active).Select(_ => ReadAsync(group.Subscribe(s_rows), count / groups, isSlow)));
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
            byte[] row = new byte[bytes];
            BitConverter.GetBytes(_published / _groups.Count).CopyTo(row, 0);
            await _groups[_published % _groups.Count].GossipAsync(s_rows, row);
        }
    }
}
