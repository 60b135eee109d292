using NodeGroups.Tests.Runtime;
using NodeGroups.Values;

namespace NodeGroups.Tests.Values;

/// <summary>What an application sees of shared values without faults.</summary>
[NonParallelizable]
internal sealed class SharedValuesTests
{
    private static readonly ValueMap<Limit> s_limits = ValueMap.Create<Limit>("limits");
    private static readonly ValueMap<string> s_texts = ValueMap.Create<string>("texts");

    private MemoryCluster _cluster = null!;

    [SetUp]
    public void Create() => _cluster = new MemoryCluster();

    [TearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task Entries_should_be_read_again_only_after_a_change_of_their_own_map()
    {
        Node node = await _cluster.StartAsync("node");
        (ISharedValues<Limit> limits, ISharedValues<string> texts) =
            (await OpenAsync(node, s_limits), await OpenAsync(node, s_texts));
        await limits.SetAsync("eu", new Limit(1));
        IReadOnlyDictionary<string, Limit> before = limits.Entries;

        await texts.SetAsync("title", "Shop");
        Assert.That(limits.Entries, Is.SameAs(before));

        await limits.RemoveAsync("eu");
        Assert.That(limits.Entries, Is.Empty);
    }

    [Test]
    public async Task Write_should_be_copied_only_if_there_is_another_member()
    {
        ISharedValues<Limit> first = await OpenAsync(await _cluster.StartAsync("first"), s_limits);
        WriteResult alone = await first.SetAsync("eu", new Limit(1));
        ISharedValues<Limit> second = await OpenAsync(await _cluster.StartAsync("second"), s_limits);

        WriteResult together = await second.SetAsync("us", new Limit(2));

        using (Assert.EnterMultipleScope())
        {
            Assert.That((alone, together), Is.EqualTo((new WriteResult(false, false), new WriteResult(true, false))));
            Assert.That(first.Entries.Keys, Is.EqualTo(["eu", "us"]));
            Assert.That(second.Entries, Is.EqualTo(first.Entries));
            Assert.That(second.GetValueOrDefault("asia", new Limit(50)).Max, Is.EqualTo(50));
        }
    }

    [TestCase(1024 * 1024)]
    [TestCase(128 * 1024)]
    public async Task Joining_node_should_get_a_full_group_with_its_removals(int frameBytes)
    {
        Node first = await _cluster.StartAsync("first", Configure);
        ISharedValues<string> texts = await OpenAsync(first, s_texts);
        for (int i = 0; i <= ValueLimits.Values; i++)
        {
            await texts.SetAsync($"key-{i}", new string('x', 200));
            if (i == 7)
            {
                await texts.RemoveAsync("key-7");
            }
        }

        Node late = await _cluster.StartAsync("late", Configure);
        ISharedValues<string> copy = await OpenAsync(late, s_texts);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(copy.Entries, Has.Count.EqualTo(ValueLimits.Values).And.Not.ContainKey("key-7"));
            Assert.That(DigestOf(late), Is.EqualTo(DigestOf(first)));
            Assert.That(
                () => copy.SetAsync("one more", "x").AsTask(),
                Throws.TypeOf<ValuesFullException>().With.Message.Contains("the limits are 16,384"));
        }

        void Configure(NodeOptions options) => options.Transport = new TransportLimits { FrameBytes = frameBytes };
        static ulong DigestOf(Node node) => node.Values.All.Copy.Read(static table => table.Digest);
    }

    [Test]
    public async Task Group_should_refuse_more_than_16_MiB()
    {
        ISharedValues<string> texts = await OpenAsync(await _cluster.StartAsync("one"), s_texts);
        string large = new('x', ValueLimits.ValueBytes - 2);
        for (int i = 0; i < 511; i++)
        {
            await texts.SetAsync($"{i}", large);
        }

        Assert.That(() => texts.SetAsync("more", large).AsTask(), Throws.TypeOf<ValuesFullException>());
    }

    [TestCase("", 1, "empty")]
    [TestCase("ü", 1, "at most 256", 129)]
    [TestCase("key", 32 * 1024, "at most 32768")]
    public async Task Input_beyond_a_limit_should_be_refused(string key, int length, string message, int times = 1)
    {
        ISharedValues<string> texts = await OpenAsync(await _cluster.StartAsync("one"), s_texts);

        Assert.That(
            () => texts.SetAsync(string.Concat(Enumerable.Repeat(key, times)), new string('x', length)).AsTask(),
            Throws.ArgumentException.With.Message.Contains(message));
    }

    [Test]
    public async Task Key_that_is_no_text_should_be_refused()
    {
        ISharedValues<string> texts = await OpenAsync(await _cluster.StartAsync("one"), s_texts);

        Assert.That(() => texts.RemoveAsync("a\ud800").AsTask(), Throws.ArgumentException);
    }

    [Test]
    public async Task Reading_a_value_again_should_allocate_nothing()
    {
        ISharedValues<Limit> limits = await OpenAsync(await _cluster.StartAsync("one"), s_limits);
        await limits.SetAsync("eu", new Limit(1));
        Limit fallback = new(0);
        Limit first = limits.GetValueOrDefault("eu", fallback);

        long before = GC.GetAllocatedBytesForCurrentThread();
        Limit second = limits.GetValueOrDefault("eu", fallback);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.That((allocated, ReferenceEquals(first, second), first.Max), Is.EqualTo((0L, true, 1)));
    }

    [Test]
    public async Task Watcher_should_get_present_values_then_the_latest_of_each_key_and_end_with_the_group()
    {
        Node node = await _cluster.StartAsync("one");
        IGroup group = await node.JoinAsync("orders");
        ISharedValues<string> texts = await group.GetValuesAsync(s_texts);
        await texts.SetAsync("a", "1");
        await using IAsyncEnumerator<ValueChange<string>> changes =
            texts.WatchAsync(_cluster.Token).GetAsyncEnumerator();
        List<ValueChange<string>> seen = [];
        await changes.MoveNextAsync();
        seen.Add(changes.Current);

        await texts.SetAsync("b", "1");
        await texts.SetAsync("b", "2");
        await texts.SetAsync("never seen", "1");
        await texts.RemoveAsync("never seen");
        await texts.RemoveAsync("a");
        await group.DisposeAsync();
        while (await changes.MoveNextAsync())
        {
            seen.Add(changes.Current);
        }

        using (Assert.EnterMultipleScope())
        {
            ValueChange<string>[] expected = [new("a", "1", false), new("b", "2", false), new("a", null, true)];
            Assert.That(seen, Is.EqualTo(expected));
            Assert.That(texts.IsComplete, Is.False);
            Assert.That(() => texts.SetAsync("c", "1").AsTask(), Throws.InvalidOperationException);
        }
    }

    [Test]
    public async Task Value_of_another_type_should_count_as_missing_once()
    {
        Node node = await _cluster.StartAsync("one");
        ISharedValues<Limit> limits = await OpenAsync(node, s_limits);
        ISharedValues<string> mistyped = await OpenAsync(node, ValueMap.Create<string>("limits"));
        await mistyped.SetAsync("eu", "many");

        bool[] found = [limits.TryGetValue("eu", out _), mistyped.TryGetValue("eu", out _), limits.Entries.Count > 0];

        using (Assert.EnterMultipleScope())
        {
            Assert.That(found, Is.EqualTo([false, true, false]));
            Assert.That(node.Values.Report.RefusedFor(ValueRefusal.Unreadable), Is.EqualTo(1));
        }
    }

    [Test]
    public async Task Groups_that_the_node_has_not_joined_should_have_no_values()
    {
        Node node = await _cluster.StartAsync("one");
        IGroup[] groups = [node.Local, node.Groups.Put("defined", [node.Address])];

        Assert.That(
            groups.Select(group => (Func<Task>)(() => group.GetValuesAsync(s_texts).AsTask())),
            Is.All.Matches(Throws.InvalidOperationException.With.Message.Contains("JoinAsync")));
    }

    [Test]
    public async Task Invalid_entries_of_a_member_should_be_counted_and_not_confirmed()
    {
        Node[] nodes = await _cluster.StartManyAsync(2);
        ValueEntry[] entries =
        [
            new(new EntryKey("texts", "good"), 1, nodes[0].Id, "\"1\""u8.ToArray()),
            new(new EntryKey("texts", "no UTF-8"), 1, nodes[0].Id, [0xFF]),
            new(new EntryKey("texts", "large"), 1, nodes[0].Id, new byte[ValueLimits.ValueBytes + 1]),
        ];

        MergeReply reply = await nodes[0].CallAsync(nodes[1].Address, ValueMethods.Merge, new(GroupName.All, entries));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(reply.IsKept, Is.False);
            Assert.That((await OpenAsync(nodes[1], s_texts)).Entries.Keys, Is.EqualTo(["good"]));
            Assert.That(nodes[1].Values.Report.RefusedFor(ValueRefusal.Invalid), Is.EqualTo(2));
        }
    }

    /// <summary>Opens a map and waits for its first copy, however busy the machine is.</summary>
    private async Task<ISharedValues<T>> OpenAsync<T>(Node node, ValueMap<T> map)
    {
        await node.Values.All.Copy.Settled.WaitAsync(_cluster.Token);
        return await node.All.GetValuesAsync(map, _cluster.Token);
    }

    internal sealed record Limit(int Max);
}
