using System.Collections.Concurrent;

namespace NodeGroups.UpgradeHost;

/// <summary>Works on this node's share of some keys. The node that any member takes for a key's owner must work on it,
/// and no key may ever have two workers.</summary>
/// <param name="node">The node.</param>
/// <param name="lockFolder">A folder of all nodes, in which a worker locks a file for its key.</param>
internal sealed class OwnerCheck(INode node, string lockFolder) : CapabilityCheck
{
    private const string Group = "workers";

    private static readonly string[] s_keys = [.. Enumerable.Range(0, 64).Select(number => $"key-{number}")];
    private static readonly RpcMethod<string, bool> s_worksOn = RpcMethod.Create<string, bool>("upgrade.works-on");

    /// <summary>How long work continues when its key moves. A new owner waits two seconds in any case, so only longer
    /// work shows that it also understands the old owner's answer.</summary>
    private static readonly TimeSpan s_windDown = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, bool> _working = new();
    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private GroupView Workers => node.Groups.Get(Group);

    public override Task StartAsync()
    {
        node.Handle(s_worksOn, (key, _, _) => ValueTask.FromResult(_working.ContainsKey(key)));

        // It ends with the node. If it fails before, the next step finds keys without a worker.
        _ = node.RunOwnedAsync(Group, s_keys, WorkAsync);
        return Task.CompletedTask;
    }

    public override Task StopAsync()
    {
        _stopping.SetResult();
        return Task.CompletedTask;
    }

    protected override async Task ActAsync(CheckRequest request, CancellationToken limit)
    {
        HashSet<string> running = [node.Name, .. request.Peers];
        await WaitForAsync("all workers", () => running.SetEquals(Workers.Members.Select(one => one.Name)), limit);
        HashSet<string> owned = [.. s_keys.Where(key => Workers.FindOwner(key)!.Id == node.Id)];
        await WaitForAsync(
            "work on exactly the owned keys",
            () => owned.SetEquals(_working.Keys) || Findings.Problem is not null,
            limit);
    }

    protected override async Task VerifyAsync(CheckRequest request, CancellationToken limit)
    {
        foreach (string key in s_keys)
        {
            string owner = Workers.FindOwner(key)!.Name;
            if (await node.CallOwnerAsync(Group, key, s_worksOn, key, cancellationToken: limit))
            {
                Findings.RecordReceived(owner);
            }
            else
            {
                Findings.RecordProblem($"{owner} should own {key}, but does not work on it.");
            }
        }
    }

    private async Task WorkAsync(string key, CancellationToken stop)
    {
        try
        {
            await using FileStream locked =
                new(Path.Combine(lockFolder, key), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            _working[key] = true;
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.WhenAny(_stopping.Task, Task.Delay(s_windDown, CancellationToken.None));
            _working.TryRemove(key, out _);
        }
        catch (IOException exception)
        {
            Findings.RecordProblem($"{key} has a second worker: {exception.Message}");
        }
    }
}
