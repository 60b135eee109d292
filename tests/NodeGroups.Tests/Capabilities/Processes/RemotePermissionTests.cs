using NodeGroups.Protocol;

namespace NodeGroups.Tests.Processes;

/// <summary>Each switch allows its own request only, and each authorization can refuse both requests.</summary>
internal sealed class RemotePermissionTests
{
    [Test]
    public async Task Request_should_need_its_switch_and_both_authorizations(
        [Values] bool allowsStop, [Values] bool allowsSpawn, [Values] Refuser refuser)
    {
        await using MemoryCluster cluster = new();
        Node caller = await cluster.StartAsync("caller");
        Node target = await cluster.StartAsync("target", options =>
        {
            options.Processes.Launcher = NodeLaunchers.InProcess(new NodeHostOptions());
            options.Processes.LaunchProfiles["worker"] = new NodeProcessOptions();
            options.Processes.AllowRemoteStop = allowsStop;
            options.Processes.AllowRemoteSpawn = allowsSpawn;
            options.Processes.Authorize = _ => refuser != Refuser.ProcessSettings;
            options.Authorize = _ => refuser != Refuser.NodeOptions;
        });
        Member member = (await caller.All.WaitForMembersAsync(2, cluster.Token)).Find(target.Id)!;

        bool hasSpawned = await IsAcceptedAsync(
            async () => await caller.SpawnOnAsync(member, "worker", cancellationToken: cluster.Token));
        int children = target.Children.Count;
        bool hasStopped = await IsAcceptedAsync(async () => await caller.StopNodeAsync(member, cluster.Token));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(hasSpawned, Is.EqualTo(allowsSpawn && refuser == Refuser.None));
            Assert.That(children, Is.EqualTo(hasSpawned ? 1 : 0));
            Assert.That(hasStopped, Is.EqualTo(allowsStop && refuser == Refuser.None));
        }
    }

    [Test]
    public async Task Child_should_not_inherit_that_others_may_stop_its_parent()
    {
        await using MemoryCluster cluster = new();
        Node other = await cluster.StartAsync("other");
        Node parent = await cluster.StartAsync("parent", static options =>
        {
            options.Processes.Launcher = NodeLaunchers.InProcess(new NodeHostOptions());
            options.Processes.AllowRemoteStop = true;
        });
        NodeProcess child = await parent.SpawnAsync(new NodeProcessOptions(), cluster.Token);

        Assert.That(await IsAcceptedAsync(async () => await other.StopNodeAsync(child.Member, cluster.Token)), Is.False);
    }

    private static async Task<bool> IsAcceptedAsync(Func<Task> request)
    {
        try
        {
            await request();
            return true;
        }
        catch (CallFailedException failure) when (failure.Error.Reason == CallResult.Refused)
        {
            return false;
        }
    }

    internal enum Refuser
    {
        None,
        ProcessSettings,
        NodeOptions,
    }
}
