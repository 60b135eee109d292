using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>What happens to work and to hosted services that throw, return or move.</summary>
public sealed class OwnedWorkTests
{
    [Test]
    public Task Work_should_restart_only_if_it_throws() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        TestHost one = await cluster.StartAsync("one");
        List<double> starts = [];
        using CancellationTokenSource end = new();
        Task failing = one.Node.RunOwnedAsync("failing", ["a\nb"], Fail, cancellationToken: end.Token);
        await cluster.UntilAsync(() => starts.Count == 9);
        await end.CancelAsync();
        await failing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.That(starts.Zip(starts.Skip(1), (a, b) => b - a), Is.EqualTo([1, 2, 4, 8, 16, 32, 60, 60]).Within(0.01));
        Assert.That(cluster.Transcript, Has.Some.Contains("a\ufffdb in group failing failed"));
        Assert.That(failing.IsCanceled);
        Assert.That(one.Node.All.View.Members[0].Groups, Is.Empty);

        Dictionary<string, int> runs = Crew.Keys.ToDictionary(key => key, _ => 0);
        OwnerOptions options = new() { MinimumMembers = 2 };
        _ = one.Node.RunOwnedAsync("once", Crew.Keys, (key, _) => Task.FromResult(runs[key]++), options);
        TestHost two = await JoinAsync("two");
        string[] ran = [.. Crew.Keys.Where(key => runs[key] == 1)];
        await cluster.StopAsync(two);
        await cluster.RestartAsync(two);
        await WorkAsync(two);
        Assert.That(ran.Select(key => runs[key]), Is.Not.Empty.And.All.EqualTo(1), "too few members are no new owner");

        TestHost three = await JoinAsync("three");
        string[] moved = [.. ran.Where(key => one.Node.Groups.Get("once").FindOwner(key)!.Name == "three")];
        await cluster.StopAsync(three);
        await cluster.DelayAsync(Seconds(3));
        Assert.That(ran.Where(key => runs[key] == 2), Is.Not.Empty.And.EqualTo(moved));

        Task Fail(string key, CancellationToken stop)
        {
            starts.Add(cluster.Elapsed.TotalSeconds);
            throw new OperationCanceledException("A time-out of the work is a failure, too.");
        }

        async Task<TestHost> JoinAsync(string name) => await WorkAsync(await cluster.StartAsync(name));

        async Task<TestHost> WorkAsync(TestHost host)
        {
            _ = host.Node.RunOwnedAsync("once", Crew.Keys, (_, _) => Task.CompletedTask, options);
            await cluster.DelayAsync(Seconds(3));
            return host;
        }
    });

    [Test]
    public Task Hosted_service_should_run_on_one_host() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        Journal journal = new();
        TestHost[] hosts = [await cluster.StartAsync("w1", Add), await cluster.StartAsync("w2", Add)];
        await cluster.DelayAsync(Seconds(30));
        TestHost owner = hosts.Single(host => host.Node.Groups.Get("report").FindOwner("report")!.Id == host.Node.Id);
        string other = hosts.Single(host => host != owner).Name;
        Assert.That(
            journal.Lines,
            Is.EqualTo(
            [
                $"1 starts on {owner}", "1 is disposed", "1 has no scope",
                $"2 starts on {owner}", "2 executes", "2 has stopped", "2 is disposed", "2 has no scope",
                $"3 starts on {owner}", "3 executes",
            ]));

        journal.Lines.Clear();
        await cluster.StopAsync(owner);
        await cluster.DelayAsync(Seconds(3));
        Assert.That(
            journal.Lines,
            Is.EqualTo(
                ["3 ends", "3 has stopped", "3 is disposed", "3 has no scope", $"4 starts on {other}", "4 executes"]));

        void Add(IHostApplicationBuilder host) =>
            host.Services.AddSingleton(journal).AddScoped<Unit>().AddHostedServiceOnOne<Report>("report");
    });

    internal sealed class Journal
    {
        public List<string> Lines { get; } = [];

        public int Scopes { get; set; }
    }

    internal sealed class Unit(Journal journal) : IDisposable
    {
        public int Number { get; } = ++journal.Scopes;

        public void Write(string text) => journal.Lines.Add($"{Number} {text}");

        public void Dispose() => Write("has no scope");
    }

    /// <summary>The first fails to start, the second fails later, and the others need 10 seconds to stop.</summary>
    internal sealed class Report(Unit unit, INode node, TimeProvider clock) : BackgroundService
    {
        public override Task StartAsync(CancellationToken cancellationToken)
        {
            unit.Write($"starts on {node.Name}");
            return unit.Number == 1 ? throw new IOException("No start.") : base.StartAsync(cancellationToken);
        }

        public override async Task StopAsync(CancellationToken cancellationToken)
        {
            await base.StopAsync(cancellationToken);
            unit.Write("has stopped");
        }

        public override void Dispose()
        {
            unit.Write("is disposed");
            base.Dispose();
        }

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            unit.Write("executes");
            if (unit.Number == 2)
            {
                throw new IOException("No report.");
            }

            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(Seconds(10), clock, CancellationToken.None);
            unit.Write("ends");
        }
    }
}
