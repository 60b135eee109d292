using NodeGroups.Protocol;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Publishers in up to 100 groups offer more than the links carry, and await each message. Meanwhile members join.
/// Nothing else is wrong with the network, so every member gets every message in order, and none is declared dead.</summary>
internal sealed class FullLinkScenario
{
    /// <summary>These bound the work of a run.</summary>
    private const int MostMemberships = 500;
    private const long MostDeliveries = 20_000;
    private const long MostDeliveredBytes = 300_000_000;

    private static readonly TimeSpan s_longestRest = TimeSpan.FromMinutes(15);
    private static readonly int[] s_sizes = [100, 1_000, 4_000, 20_000, 20_000, 60_000, 200_000];
    private static readonly int[] s_largeSizes = [70_000, 70_000, 200_000, 1_000_000];

    /// <summary>No run publishes enough to reach the default limit.</summary>
    private static readonly GossipSettings s_littleMemory = new()
    {
        PayloadBytesLimit = 2_000_000,
        Large = new GossipSettings().Large with { BytesLimit = 16_000_000 },
    };

    private readonly TestCluster _cluster;
    private readonly Referee _referee;
    private readonly LinkLayout _layout;
    private readonly List<LinkMember>[] _groups;
    private readonly GossipSettings _gossip;
    private readonly int _bytes;
    private readonly int _publishers;
    private long _messagesLeft;

    private FullLinkScenario(TestCluster cluster, FaultPlan plan, bool isLarge)
    {
        _cluster = cluster;
        _referee = new Referee(cluster, plan.WorkPace);
        _layout = LinkLayout.Draw(_referee);
        int groups = Math.Min(_referee.Choose([1, 1, 1, 3, 20, 100]), MostMemberships / _layout.Hosts);
        _groups = [.. Enumerable.Range(0, groups).Select(static _ => new List<LinkMember>())];
        _bytes = _referee.Choose(isLarge ? s_largeSizes : s_sizes);
        _gossip = isLarge ? s_littleMemory : new GossipSettings();
        _publishers = _referee.Choose([1, 1, 1, 2, 3]);
        _messagesLeft = Math.Min(MostDeliveries, MostDeliveredBytes / _bytes) / _layout.Hosts;
    }

    public static Task RunAsync(TestCluster cluster, FaultPlan plan) =>
        new FullLinkScenario(cluster, plan, isLarge: false).RunAsync(plan);

    /// <summary>Runs with large messages only, and so little memory for them that a burst fills it.</summary>
    public static Task RunLargeAsync(TestCluster cluster, FaultPlan plan) =>
        new FullLinkScenario(cluster, plan, isLarge: true).RunAsync(plan);

    private async Task RunAsync(FaultPlan plan)
    {
        _cluster.TimeLimit = plan.Duration + TimeSpan.FromHours(2);
        _cluster.Always(_referee.AllRulesHold);
        _cluster.Log($"== {_layout}; {_publishers} publish {_bytes} bytes in {_groups.Length} groups");
        _layout.Connect(_cluster);
        for (int i = 0; i < _layout.Hosts; i++)
        {
            await AddHostAsync();
        }

        await _cluster.UntilAsync(
            () => _groups.All(members => members.TrueForAll(one => one.Group.View.Members.Count == _layout.Hosts)), s_longestRest);
        await _cluster.DelayAsync(_referee.Draw(0, 5));

        TimeSpan start = _cluster.Elapsed;
        TimeSpan end = start + (_referee.Random.NextDouble() * plan.Duration);
        LinkMember[] publishers = [.. _groups.SelectMany(members => members.Take(_publishers))];
        Task publishing = Task.WhenAll(publishers.Select(publisher => PublishAsync(publisher, end)));
        for (int joiners = _referee.Choose([0, 1, 2]); joiners > 0; joiners--)
        {
            await Task.WhenAny(publishing, _cluster.DelayAsync(_referee.Random.NextDouble() * (end - start) / 2));
            await AddHostAsync();
        }

        await publishing;
        TimeSpan published = _cluster.Elapsed;
        await AwaitArrivalsAsync();
        _cluster.Log($"== {publishers.Sum(static one => one.Published)} messages in {(published - start).TotalSeconds:0} s, "
            + $"and the last has arrived {(_cluster.Elapsed - published).TotalSeconds:0} s later");
    }

    private async Task AddHostAsync()
    {
        TestHost host = await _layout.StartHostAsync(_referee, _gossip);
        _ = WatchForDeathsAsync(host);
        await Task.WhenAll(_groups.Select((members, index) => LinkMember.JoinAsync(_referee, host, members, $"group-{index}")));
    }

    private async Task WatchForDeathsAsync(TestHost host)
    {
        await foreach (GroupViewChange change in host.Node.All.WatchAsync())
        {
            if (change.Failed.Count > 0)
            {
                _referee.Report($"{host} has declared {change.Failed[0].Name} dead.");
            }
        }
    }

    private async Task PublishAsync(LinkMember publisher, TimeSpan end)
    {
        while (_cluster.Elapsed < end && _messagesLeft > 0)
        {
            _messagesLeft--;
            await publisher.PublishAsync(_bytes);
        }
    }

    private async Task AwaitArrivalsAsync()
    {
        TimeSpan deadline = _cluster.Elapsed + s_longestRest;
        foreach (List<LinkMember> members in _groups)
        {
            foreach (LinkMember publisher in members.Take(_publishers))
            {
                while (members.Find(member => !member.HasAllOf(publisher)) is { } lacking)
                {
                    if (_cluster.Elapsed > deadline)
                    {
                        throw new InvalidOperationException($"{lacking} has not got the last message of {publisher.Host}.");
                    }

                    await _cluster.DelayAsync(TimeSpan.FromSeconds(1));
                }
            }
        }
    }
}
