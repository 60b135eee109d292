using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>The author of a test sees where the application has thrown, also if a host has caught the
/// exception.</summary>
[OwnProcess]
public sealed class StackTraceTests
{
    private const string Frame = $"{nameof(StackTraceTests)}.{nameof(Throw)}(";

    private static readonly RpcMethod<int, int> s_order = RpcMethod.Create<int, int>("order");
    private static readonly Topic<int> s_news = Topic.Create<int>("news");

    public enum UserCode
    {
        Handler,
        Subscriber,
        Job,
        Strategy,
        IgnoredService,
    }

    [Test]
    public async Task Virtual_run_should_have_the_stack_trace_of_a_logged_exception([Values] UserCode code)
    {
        TestRun run = await TestCluster.RunAsync(seed: 1, code, CauseExceptionAsync);

        Assert.That(run.Transcript, Has.Some.Match($"w1 stack: .*{nameof(Throw)}"));
    }

    [Test]
    public async Task Cluster_in_real_time_should_have_the_stack_trace_of_a_logged_exception([Values] UserCode code)
    {
        await using TestCluster cluster = TestCluster.Start();

        await CauseExceptionAsync(cluster, code);

        Assert.That(cluster.Transcript, Has.Some.Contains(Frame));
    }

    [Test]
    public async Task Failure_should_show_a_logged_exception_that_later_lines_have_displaced()
    {
        TestClusterException failure = await Failure.OfRunAsync(static async cluster =>
        {
            await CauseExceptionAsync(cluster, UserCode.Subscriber);
            ILogger logger = cluster.Hosts[0].Get<ILoggerFactory>().CreateLogger(LogCategories.Groups);
            for (int i = 0; i < 50; i++)
            {
                logger.Log(LogLevel.Information, default, "Routine.", exception: null, static (text, _) => text);
            }

            await cluster.UntilAsync(() => false, Seconds(1));
        });

        Assert.That(failure.Message, Does.Match(@"Logged exceptions:\s+.*InvalidDataException: broken\s+at .*Throw\("));
        Assert.That(failure.Transcript, Has.Some.Contains(Frame));
    }

    [Test]
    public void Failure_should_show_each_stack_trace_once_and_count_the_rest()
    {
        Transcript transcript = new(() => TimeSpan.Zero);
        for (int i = 0; i < 20; i++)
        {
            transcript.Write("w1", "failed", stack: new LoggedStack("w1", $"at Method{i / 2}()"));
        }

        string text = FailureText.DescribeLines(transcript.Lines);

        Assert.That(text.Split("at Method")[1..].Select(static rest => rest[0]), Is.EqualTo("01234".ToCharArray()));
        Assert.That(text, Does.Contain("Further logged exceptions: 15."));
    }

    [Test]
    public void Stack_trace_should_not_change_the_hash()
    {
        Transcript one = new(() => TimeSpan.Zero);
        Transcript other = new(() => TimeSpan.Zero);

        one.Write("w1", "failed", stack: new LoggedStack("w1", "at Inlined()"));
        other.Write("w1", "failed", stack: new LoggedStack("w1", "at NotInlined()"));

        Assert.That(one.Hash, Is.EqualTo(other.Hash));
    }

    [Test]
    public async Task Failure_should_have_the_stack_trace_of_each_service_that_fails_to_stop()
    {
        TestClusterException failure = await Failure.OfRunAsync(static async cluster =>
        {
            TestHost host = await cluster.StartAsync("w1", static host =>
            {
                host.Services.AddSingleton<IHostedService>(new FailsToStop());
                host.Services.AddSingleton<IHostedService>(new FailsToStop());
            });
            await cluster.StopAsync(host);
        });

        Assert.That(failure.Cause.Split('\n'), Has.Exactly(2).Contains(Frame));
    }

    [Test]
    public Task Disposal_that_throws_should_be_in_the_transcript_after_another_failure([Values] bool isAfterStart) =>
        TestCluster.RunAsync(seed: 1, isAfterStart, static async (cluster, isAfterStart) =>
        {
            static Task Fail(TimeProvider clock, CancellationToken token) => throw new FormatException();
            Task<TestHost> start = cluster.StartAsync("w1", host =>
            {
                host.Services.AddHostedService<FailsToDispose>();
                (isAfterStart ? Applications.With(start: Fail) : Applications.With(stop: Fail))(host);
            });

            await Failure.OfAsync<FormatException>(isAfterStart ? start : cluster.StopAsync(await start));

            Assert.That(
                cluster.Transcript, Has.One.Contains("w1 failed to dispose its services. InvalidDataException"));
            Assert.That(cluster.Transcript, Has.One.Contains(Frame));
        });

    [Test]
    public async Task Disposal_of_the_cluster_should_record_each_host_that_fails_to_stop()
    {
        TestCluster cluster = TestCluster.Start();
        await cluster.StartAsync("w1", static host => host.Services.AddHostedService<FailsToStop>());
        await cluster.StartAsync("w2", static host => host.Services.AddHostedService<FailsToStop>());

        InvalidDataException failure = await Failure.OfAsync<InvalidDataException>(cluster.DisposeAsync().AsTask());

        Assert.That(failure.StackTrace, Does.Contain(Frame));
        Assert.That(cluster.Transcript, Has.Exactly(2).Contains(Frame));
    }

    [Test]
    public async Task Condition_that_must_hold_and_throws_should_fail_the_run_with_its_stack_trace()
    {
        TestClusterException failure = await Failure.OfRunAsync(static async cluster =>
        {
            cluster.Always(() => Throw() == 0);
            await cluster.DelayAsync(Seconds(1));
        });

        Assert.That(failure.Cause, Does.Contain("passed to Always threw an exception").And.Contain(Frame));
    }

    [Test]
    public Task Start_should_pass_on_what_the_configuration_throws() =>
        TestCluster.RunAsync(seed: 1, static async cluster =>
        {
            Exception failure = await Failure.OfAsync<InvalidDataException>(cluster.StartAsync("w1", _ => Throw()));

            Assert.That(failure.StackTrace, Does.Contain(Frame));
        });

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int Throw() => throw new InvalidDataException("broken");

    /// <summary>Lets the code throw on a host, and waits until the host has logged that.</summary>
    private static async Task CauseExceptionAsync(TestCluster cluster, UserCode code)
    {
        TestHost host = await cluster.StartAsync("w1", host => Configure(host, code));
        switch (code)
        {
            case UserCode.Handler:
                host.Node.Handle(s_order, static (_, _, _) => ValueTask.FromResult(Throw()));
                await host.Node.All.CallAllAsync(s_order, 1);
                break;
            case UserCode.Subscriber:
                await host.Node.All.GossipAsync(s_news, 1);
                break;
            case UserCode.Job:
                _ = host.Node.RunOwnedAsync("jobs", ["job"], static (_, _) => Task.FromResult(Throw()));
                break;
            case UserCode.Strategy:
                GossipStrategy strategy = GossipStrategies.Custom("faulty", static () => new FaultyStrategy());
                await host.Node.JoinAsync("orders", new GroupOptions { Strategy = strategy });
                break;
        }

        await cluster.UntilAsync(
            () => cluster.Transcript.Any(static line => line.EndsWith("broken", StringComparison.Ordinal)));
    }

    private static void Configure(IHostApplicationBuilder host, UserCode code)
    {
        host.Services.AddSingleton<Mailbox>().AddNodeGroupsSubscriber(
            s_news, static (Mailbox _, Rumor<int> _, CancellationToken _) => (Task)Task.FromResult(Throw()));
        if (code == UserCode.IgnoredService)
        {
            Applications.Running(static _ => Task.FromResult(Throw()))(host);
            host.Services.Configure<HostOptions>(static options =>
                options.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore);
        }
    }

    private sealed class FaultyStrategy : IGossipStrategy
    {
        public void OnViewChanged(GroupViewChange change, IGossipContext context) => Throw();

        public void OnRumor(in RumorHeader rumor, IGossipContext context)
        {
        }
    }

    private sealed class FailsToStop : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.FromResult(Throw());
    }

    private sealed class FailsToDispose : IHostedService, IDisposable
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose() => Throw();
    }
}
