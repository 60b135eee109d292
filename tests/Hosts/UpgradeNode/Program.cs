// One node of a cluster whose versions are mixed: it calls, publishes and listens until its input ends, then leaves and
// prints what it saw. It is built against the released version, too, so it uses only what that has. Later
// versions also write shared values.
//   nodegroups-upgradenode NAME [SEED...]
using System.Collections.Concurrent;
using System.Text.Json;
using NodeGroups;

RpcMethod<int, int> echo = RpcMethod.Create<int, int>("upgrade.echo");
Topic<int> news = Topic.Create<int>("upgrade.news");
ConcurrentDictionary<string, int> failures = new();
Dictionary<string, List<int>> heard = [];
Dictionary<string, int>? ends = null;
TaskCompletionSource hasAll = new(TaskCreationOptions.RunContinuationsAsynchronously);
List<string> failed = [];
int calls = 0;
int published = 0;
int pause = ReadNumber("UPGRADE_PAUSE", 10);
int members = ReadNumber("UPGRADE_MEMBERS", 1);

NodeOptions options = new() { Name = args[0] };
foreach (string seed in args[1..])
{
    options.Seeds.Add(NodeAddress.Parse(seed));
}

using CancellationTokenSource ending = new();
Node node = await Node.StartAsync(options);
node.Handle(echo, async (value, _, token) =>
{
    await Task.Delay(value % 20, token);
    return value;
});

// UPGRADE_STRATEGY names the strategy of the messages; without it, they go the usual way.
IGroup readers = Environment.GetEnvironmentVariable("UPGRADE_STRATEGY") is { Length: > 0 } strategy
    ? await node.JoinAsync(
        new GroupName("readers"), new GroupOptions { Strategy = GossipStrategies.FromName(strategy)! })
    : node.All;
ISubscription<int> subscription = readers.Subscribe(news);
Task listening = ListenAsync();
Task watching = WatchAsync();
Console.WriteLine($"{node.Address} {node.Id}");
Task working = WorkAsync();

while (await Console.In.ReadLineAsync() is not null)
{
    // Only the end of the input counts.
}

// Calls and messages end first: what is lost from now on would be lost by this program.
await ending.CancelAsync();
await working;
if (readers != node.All)
{
    // Repair brings what is on its way; later messages do not count.
    lock (heard)
    {
        ends = heard.ToDictionary(one => one.Key, one => one.Value.Max());
        CheckEnds();
    }

    await Task.WhenAny(hasAll.Task, Task.Delay(TimeSpan.FromSeconds(10)));
    await subscription.DisposeAsync();
    await listening;
    heard = ends.ToDictionary(one => one.Key, one => heard[one.Key].FindAll(value => value <= one.Value));
}

await node.DisposeAsync();
await Task.WhenAll(listening, watching);
Console.WriteLine(JsonSerializer.Serialize(new { calls, published, failures, failed, heard }));

static int ReadNumber(string variable, int usual) => int.Parse(
    Environment.GetEnvironmentVariable(variable) ?? $"{usual}", System.Globalization.CultureInfo.InvariantCulture);

// UPGRADE_MEMBERS keeps the load away from the start of a large cluster.
async Task WorkAsync()
{
    await node.All.WaitForMembersAsync(members);
#if SHARED_VALUES
    await Task.WhenAll(CallAsync(), CallAsync(), PublishAsync(), WriteAsync());
#else
    await Task.WhenAll(CallAsync(), CallAsync(), PublishAsync());
#endif
}

#if SHARED_VALUES
// Each node counts up under its name, and tags itself once it has begun. A joining node must find all those counts.
async Task WriteAsync()
{
    var counts = await node.All.GetValuesAsync(NodeGroups.Values.ValueMap.Create<int>("upgrade.counts"));
    if (!counts.IsComplete
        || node.All.Where("counts", "true").Members.Any(member => !counts.TryGetValue(member.Name, out _)))
    {
        failures.TryAdd("The node has joined without all shared values.", 1);
    }

    for (int count = 1; !ending.IsCancellationRequested; count++)
    {
        await counts.SetAsync(node.Name, count);
        node.SetTag("counts", "true");
        await PauseAsync(10 * pause);
    }
}
#endif

// The pauses set the load: at most 200 calls and 50 messages a second from each node, unless UPGRADE_PAUSE is longer.
async Task CallAsync()
{
    while (!ending.IsCancellationRequested)
    {
        try
        {
            await node.All.CallAnyAsync(echo, Interlocked.Increment(ref calls));
        }
        catch (CallFailedException failure)
        {
            failures.AddOrUpdate(failure.Error.ToString(), 1, (_, count) => count + 1);
        }

        await PauseAsync(pause);
    }
}

async Task PauseAsync(int milliseconds) =>
    await Task.Delay(milliseconds, ending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

async Task PublishAsync()
{
    while (!ending.IsCancellationRequested)
    {
        await readers.GossipAsync(news, ++published);
        await PauseAsync(2 * pause);
    }
}

async Task ListenAsync()
{
    // A member of a new group has no claim to messages from before it was known to all.
    ConcurrentDictionary<string, int> early = new();
    long known = Environment.TickCount64 + (readers == node.All ? 0 : 1000);
    await foreach (Rumor<int> rumor in subscription)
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

        lock (heard)
        {
            heard.TryAdd(origin, []);
            heard[origin].Add(rumor.Value);
            CheckEnds();
        }
    }
}

// Ends the wait for messages once none is missing before the last ones that count.
void CheckEnds()
{
    if (ends is not null && ends.All(end => heard[end.Key].Count(value => value <= end.Value)
        > end.Value - heard[end.Key].Min()))
    {
        hasAll.TrySetResult();
    }
}

async Task WatchAsync()
{
    await foreach (GroupViewChange change in node.All.WatchAsync())
    {
        failed.AddRange(change.Failed.Select(member => member.Name));
    }
}
