using System.Diagnostics;
using NodeGroups.Harness;
using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>Processes that children have started end with them, and children with their parent, for any
/// cause.</summary>
[Platform("Linux,MacOsX", Reason = "There are no process groups elsewhere.")]
[Category("Slow")]
internal sealed class DescendantTests
{
    [TestCase("of-grandchild")]
    [TestCase("of-stopped")]
    [TestCase("of-stubborn")]
    [TestCase("of-hanging", IncludePlatform = "Linux")]
    public async Task Children_with_all_that_they_started_should_end_when_their_parent_is_killed(string parentOf)
    {
        await using SpawnFixture fixture = new();
        ProcessStartInfo start = new(SpawnFixture.ChildFile, ["parent", parentOf]) { RedirectStandardOutput = true };
        using Process parent = OwnedProcess.Launch(start);
        string processes = (await parent.StandardOutput.ReadLineAsync(fixture.Token))!;
        parent.Kill();
        await parent.WaitForExitAsync(fixture.Token);
        foreach (string process in processes.Split(' '))
        {
            await fixture.WaitUntilGoneAsync(int.Parse(process));
        }
    }

    [Test]
    public async Task Child_should_leave_when_its_parent_is_killed()
    {
        await using SpawnFixture fixture = new();
        Node seed = await fixture.StartAsync("seed");
        string[] arguments = ["parent", "in-cluster", $"{seed.Address}"];
        using Process parent = OwnedProcess.Launch(
            new ProcessStartInfo(SpawnFixture.ChildFile, arguments) { RedirectStandardOutput = true });
        await parent.StandardOutput.ReadLineAsync(fixture.Token);
        GroupView view = await seed.All.WaitForMembersAsync(3, fixture.Token);

        // The child tells those it knows that it leaves.
        await seed.CallAsync(
            view.Members.First(member => member.Name == "killed-1"),
            ProcessMethods.AwaitView,
            new ViewRequest(GroupName.All, [seed.Id]),
            cancellationToken: fixture.Token);
        Task<Member[]> failed = SpawnFixture.WatchFailuresAsync(seed, fixture.Token);
        parent.Kill();
        Assert.That((await failed).Select(member => member.Name), Is.EqualTo(new[] { "killed" }));
    }

    [TestCase("grandchild")]
    [TestCase("daemon")]
    public async Task Death_of_a_child_should_end_what_it_has_started(string action)
    {
        await using SpawnFixture fixture = new();
        (NodeProcess child, int started) = await SpawnAsync(fixture, action);
        using (Process process = Process.GetProcessById(child.ProcessId))
        {
            process.Kill();
        }

        await fixture.WaitUntilGoneAsync(started);
    }

    [Test]
    public async Task Stop_should_end_what_no_longer_descends_from_the_child()
    {
        await using SpawnFixture fixture = new();
        (NodeProcess child, int started) = await SpawnAsync(fixture, "daemon");
        NodeStopResult result = await child.StopAsync(cancellationToken: fixture.Token);
        await fixture.WaitUntilGoneAsync(started);
        Assert.That(result.IsGraceful);
    }

    [Test]
    public async Task Spawn_of_a_child_that_exits_should_end_what_it_has_started()
    {
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync();
        SpawnFailedException? failure = Assert.ThrowsAsync<SpawnFailedException>(
            async () => await parent.SpawnAsync(SpawnFixture.Misbehaving("exit-early"), fixture.Token));
        Assert.That(failure!.Failure, Is.EqualTo(SpawnFailure.ExitedEarly));
        await fixture.WaitUntilGoneAsync(int.Parse(failure.Output[0].Split(' ')[1]));
    }

    [Test]
    public async Task Only_a_spawned_host_should_have_a_process_group_of_its_own()
    {
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync();
        NodeProcess child = await parent.SpawnAsync(SpawnFixture.Child(), fixture.Token);
        ProcessStartInfo start = new(Path.Combine(AppContext.BaseDirectory, "nodegroups-node"), ["--stdin", "watch"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using Process alone = OwnedProcess.Launch(start);
        await alone.StandardOutput.ReadLineAsync(fixture.Token);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(SystemCalls.GetGroup(child.ProcessId), Is.EqualTo(child.ProcessId));
            Assert.That(SystemCalls.GetGroup(alone.Id), Is.EqualTo(SystemCalls.GetGroup(0)));
        }

        alone.StandardInput.Close();
        await alone.WaitForExitAsync(fixture.Token);
    }

    [Test]
    public async Task Program_that_a_child_starts_should_read_nothing_from_the_parent()
    {
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartAsync();
        NodeProcess child = await parent.SpawnAsync(SpawnFixture.Child("read"), fixture.Token);
        Assert.That(child.RecentOutput, Is.Empty);
        Assert.That((await child.StopAsync(cancellationToken: fixture.Token)).IsGraceful);
    }

    /// <summary>Spawns a child that starts a process, and gets that one's number.</summary>
    private static async Task<(NodeProcess Child, int Started)> SpawnAsync(SpawnFixture fixture, string action)
    {
        Node parent = await fixture.StartAsync();
        TaskCompletionSource<string> said = new(TaskCreationOptions.RunContinuationsAsynchronously);
        NodeProcessOptions options =
            SpawnFixture.Child(action) with { Output = line => said.TrySetResult(line.Text) };
        NodeProcess child = await parent.SpawnAsync(options, fixture.Token);
        string line = await said.Task.WaitAsync(fixture.Token);
        return (child, int.Parse(line.Split(' ')[1]));
    }
}
