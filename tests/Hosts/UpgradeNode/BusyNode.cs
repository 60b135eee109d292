using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace NodeGroups.UpgradeHost;

/// <summary>A node that calls, publishes, listens and writes shared values until it is stopped.</summary>
internal sealed class BusyNode : IAsyncDisposable
{
    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("upgrade.echo");
    private static readonly Topic<int> s_news = Topic.Create<int>("upgrade.news");
    private static readonly int s_pause = ReadNumber("UPGRADE_PAUSE", 10);
    private static readonly int s_members = ReadNumber("UPGRADE_MEMBERS", 1);
    private static readonly string? s_zone = Environment.GetEnvironmentVariable("UPGRADE_ZONE") is { Length: > 0 } zone ? zone : null;

    private readonly INode _node;
    private readonly Func<ValueTask> _stopNode;
    private readonly IGroup _readers;
    private readonly ISubscription<int> _subscription;
    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentDictionary<string, int> _failures = new();
    private readonly Dictionary<string, List<int>> _heard = [];
    private readonly TaskCompletionSource _hasAll = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<string> _failed = [];
    private readonly long _joinedAt = Environment.TickCount64;
    private readonly List<long> _publishedAt = [];
    private readonly Task _listening;
    private readonly Task _watching;
    private readonly Task _working;
    private Dictionary<string, int>? _ends;
    private int _calls;
    private int _published;

    private BusyNode(INode node, Func<ValueTask> stopNode, IGroup readers)
    {
        (_node, _readers) = (node, readers);
        _stopNode = stopNode;
        _subscription = readers.Subscribe(s_news);
        _listening = ListenAsync();
        _watching = WatchAsync();
        _working = WorkAsync();
    }

    public static async Task<BusyNode> StartAsync(string name, string[] seeds)
    {
        NodeOptions options = new();
        Configure(options, name, seeds);
        Node node = await Node.StartAsync(options);
        return await StartAsync(node, node.DisposeAsync);
    }

    public static void Configure(NodeOptions options, string name, string[] seeds)
    {
        options.Name = name;
        options.Zone = s_zone;
        foreach (string seed in seeds)
        {
            options.Seeds.Add(NodeAddress.Parse(seed));
        }
    }

    /// <summary>Starts the load on a running node.</summary>
    public static async Task<BusyNode> StartAsync(INode node, Func<ValueTask> stopNode)
    {
        node.Handle(s_echo, async (value, _, token) =>
        {
            await Task.Delay(value % 20, token);
            return value;
        });

        // UPGRADE_STRATEGY names the strategy of the messages; without it, they go the usual way.
        IGroup readers = Environment.GetEnvironmentVariable("UPGRADE_STRATEGY") is { Length: > 0 } strategy
            ? await node.JoinAsync(
                new GroupName("readers"), new GroupOptions { Strategy = GossipStrategies.FromName(strategy)! })
            : node.All;
        return new BusyNode(node, stopNode, readers);
    }

    /// <summary>Leaves the cluster.</summary>
    /// <returns>What the node saw, as JSON.</returns>
    public async Task<string> StopAsync()
    {
        // Calls and messages end first: what is lost from now on would be lost by this program.
        await _ending.CancelAsync();
        await _working;
        Dictionary<string, List<int>> heard = _readers == _node.All ? _heard : await FinishReadingAsync();
        long stoppingAt = Environment.TickCount64;
        await _stopNode();
        await Task.WhenAll(_listening, _watching);
        return JsonSerializer.Serialize(new
        {
            calls = _calls,
            published = _published,
            failures = _failures,
            failed = _failed,
            heard,
            joinedAt = _joinedAt,
            stoppingAt,
            publishedAt = _publishedAt,
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _ending.Dispose();
    }

    public override string ToString() => $"{_node.Address} {_node.Id}";

    private static int ReadNumber(string variable, int usual) =>
        int.Parse(Environment.GetEnvironmentVariable(variable) ?? $"{usual}", CultureInfo.InvariantCulture);

    /// <summary>Writes a number as JSON with so much white space that some messages need chunks, and others a tree or
    /// relays.</summary>
    private static byte[] Pad(int number) => Encoding.ASCII.GetBytes(
        $"{number}".PadRight(number % 50 == 0 ? 200_000 : number % 5 == 0 ? 20_000 : 0));

    /// <summary>Repair brings what is on its way; later messages do not count.</summary>
    private async Task<Dictionary<string, List<int>>> FinishReadingAsync()
    {
        lock (_heard)
        {
            _ends = _heard.ToDictionary(one => one.Key, one => one.Value.Max());
            CheckEnds();
        }

        await Task.WhenAny(_hasAll.Task, Task.Delay(TimeSpan.FromSeconds(10)));
        await _subscription.DisposeAsync();
        await _listening;
        return _ends.ToDictionary(one => one.Key, one => _heard[one.Key].FindAll(value => value <= one.Value));
    }

    // UPGRADE_MEMBERS keeps the load away from the start of a large cluster.
    private async Task WorkAsync()
    {
        await _node.All.WaitForMembersAsync(s_members);
        await Task.WhenAll(CallAsync(), CallAsync(), PublishAsync(), WriteAsync());
    }

    // Each node counts up under its name, and tags itself once it has begun. A joining node must find all those counts.
    private async Task WriteAsync()
    {
        var counts = await _node.All.GetValuesAsync(Values.ValueMap.Create<int>("upgrade.counts"));
        if (!counts.IsComplete
            || _node.All.Where("counts", "true").Members.Any(member => !counts.TryGetValue(member.Name, out _)))
        {
            _failures.TryAdd("The node has joined without all shared values.", 1);
        }

        for (int count = 1; !_ending.IsCancellationRequested; count++)
        {
            await counts.SetAsync(_node.Name, count);
            _node.SetTag("counts", "true");
            await PauseAsync(10 * s_pause);
        }
    }

    // The pauses set the load: at most 200 calls and 50 messages a second from each node, unless UPGRADE_PAUSE is
    // longer.
    private async Task CallAsync()
    {
        while (!_ending.IsCancellationRequested)
        {
            // Released nodes must also serve the calls that carry baggage.
            using Activity? trace = Volatile.Read(ref _calls) % 2 == 0 ? RecordedTraces.Start() : null;
            try
            {
                await _node.All.CallAnyAsync(s_echo, Interlocked.Increment(ref _calls));
            }
            catch (CallFailedException failure)
            {
                _failures.AddOrUpdate(failure.Error.ToString(), 1, (_, count) => count + 1);
            }

            await PauseAsync(s_pause);
        }
    }

    private async Task PauseAsync(int milliseconds) =>
        await Task.Delay(milliseconds, _ending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task PublishAsync()
    {
        while (!_ending.IsCancellationRequested)
        {
            // Released nodes must also receive the messages that carry a trace.
            using Activity? trace = _published % 2 == 0 ? RecordedTraces.Start() : null;
            _publishedAt.Add(Environment.TickCount64);
            await (s_zone is null
                ? _readers.GossipAsync(s_news, ++_published)
                : _readers.GossipAsync(Topic.CreateBytes(s_news.Name), Pad(++_published)));
            await PauseAsync(2 * s_pause);
        }
    }

    private async Task ListenAsync()
    {
        // A member of a new group has no claim to messages from before it was known to all.
        ConcurrentDictionary<string, int> early = new();
        long known = Environment.TickCount64 + (_readers == _node.All ? 0 : 1000);
        await foreach (Rumor<int> rumor in _subscription)
        {
            string origin = rumor.Id.Origin.ToString();
            if (Environment.TickCount64 < known)
            {
                early[origin] = Math.Max(rumor.Value, early.GetValueOrDefault(origin));
            }

            if (rumor.Value <= early.GetValueOrDefault(origin))
            {
                continue;
            }

            lock (_heard)
            {
                _heard.TryAdd(origin, []);
                _heard[origin].Add(rumor.Value);
                CheckEnds();
            }
        }
    }

    // Ends the wait for messages once none is missing before the last ones that count.
    private void CheckEnds()
    {
        if (_ends is not null && _ends.All(end => _heard[end.Key].Count(value => value <= end.Value)
            > end.Value - _heard[end.Key].Min()))
        {
            _hasAll.TrySetResult();
        }
    }

    private async Task WatchAsync()
    {
        await foreach (GroupViewChange change in _node.All.WatchAsync())
        {
            _failed.AddRange(change.Failed.Select(member => member.Name));
        }
    }
}
