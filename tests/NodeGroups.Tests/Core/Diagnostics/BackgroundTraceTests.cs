using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO.Pipelines;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Processes;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>Work that continues after an activity of the application has traces of its own.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[NonParallelizable]
internal sealed class BackgroundTraceTests : IDisposable
{
    private readonly ConcurrentQueue<Activity> _started = [];
    private readonly ActivitySource _application = new("application");
    private readonly ActivityListener _listener;

    public BackgroundTraceTests()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is NodeGroupsTelemetry.SourceName or "application",
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStarted = _started.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _application.Dispose();
    }

    [Test]
    public async Task Each_run_of_a_schedule_should_be_a_trace_of_its_own()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        ConcurrentQueue<ActivityTraceId> runs = [];
        TaskCompletionSource ranThrice = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Handle(Methods.Count, (_, _, _) =>
        {
            runs.Enqueue(Activity.Current!.TraceId);
            if (runs.Count == 3)
            {
                ranThrice.SetResult();
            }

            return ValueTask.CompletedTask;
        });
        ActivityTraceId made = default;
        using (Activity request = _application.StartActivity("request")!)
        {
            made = request.TraceId;
            await node.ScheduleAsync(TimeSpan.FromMilliseconds(1), Methods.Count, 1, cluster.Token);
        }

        await ranThrice.Task.WaitAsync(cluster.Token);

        Assert.That(runs.Append(made), Is.Unique);
    }

    [Test]
    public async Task Node_started_inside_an_activity_should_keep_in_step_outside_of_it()
    {
        await using MemoryCluster cluster = new();
        FakeTimeProvider time = new();
        TaskCompletionSource<Activity?> activated = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Node first = await cluster.StartAsync("first");
        ActivityTraceId start = default;
        using (Activity request = _application.StartActivity("request")!)
        {
            start = request.TraceId;
            await cluster.StartAsync("second", options =>
            {
                options.TimeProvider = time;
                options.Services.Add("test", (_, _) =>
                {
                    activated.SetResult(Activity.Current);
                    return ValueTask.CompletedTask;
                });
            });
        }

        await first.All.WaitForMembersAsync(2, cluster.Token);
        first.Catalogue.Offer("test", (_, _) => ValueTask.CompletedTask);
        LedgerEntry unheard = new()
        {
            Key = LedgerEntry.KeyOf("test"),
            Version = 1,
            Writer = first.Id,
            Service = new ServiceData("test", default),
        };
        await first.Ledgers.Get(GroupName.All).ApplyAsync(unheard, []);

        time.Advance(TimeSpan.FromSeconds(31));

        Assert.That(await activated.Task.WaitAsync(cluster.Token), Is.Null);
        Assert.That(
            _started.Where(one => one.TraceId == start).Select(one => one.OperationName),
            Is.EqualTo(new[] { "request" }));
    }

    [Test]
    public async Task Timers_made_inside_an_activity_should_run_outside_of_it()
    {
        await using MemoryCluster cluster = new();
        ContextTimes time = new();
        using (_application.StartActivity("request"))
        {
            Node node = await cluster.StartAsync("alpha", options => options.TimeProvider = time);
            await node.JoinAsync("orders", null, cluster.Token);
            node.Catalogue.Offer("failing", (_, _) => throw new InvalidOperationException("no stock"));
            await node.All.ActivateServiceAsync("failing", default, cluster.Token);
            await node.ScheduleAsync(TimeSpan.FromHours(1), Methods.Count, 1, cluster.Token);
            node.CreateCallback((int value, CallContext _, CancellationToken _) => ValueTask.FromResult(value));
            await node.All.Subscribe(Methods.Numbers).DisposeAsync();
        }

        Assert.That(time.Flowing, Is.Not.Empty.And.All.False);
    }

    [Test]
    public async Task Child_spawned_inside_an_activity_should_run_outside_of_it()
    {
        await using MemoryCluster cluster = new();
        NodeHostOptions host = new();
        bool hasRun = false;
        Activity? inChild = null;
        host.StartActions["note"] = (_, _, _) =>
        {
            (hasRun, inChild) = (true, Activity.Current);
            return ValueTask.CompletedTask;
        };
        Node parent = await cluster.StartAsync(
            "parent", options => options.Processes.Launcher = NodeLaunchers.InProcess(host));
        using (_application.StartActivity("request"))
        {
            await parent.SpawnAsync(new NodeProcessOptions { StartAction = "note" }, cluster.Token);
        }

        Assert.That((hasRun, inChild), Is.EqualTo((true, (Activity?)null)));
    }

    [Test]
    public async Task Output_of_a_child_should_be_received_outside_of_the_activity_that_spawned_it()
    {
        TaskCompletionSource<Activity?> received = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using PrintingNode printing = new();
        ChildLink link;
        using (_application.StartActivity("request"))
        {
            link = new ChildLink(
                printing,
                "child",
                _ => received.SetResult(Activity.Current),
                NullLogger.Instance,
                StrictGuard.Create(),
                TimeProvider.System);
        }

        await printing.PrintAsync("hello\n"u8.ToArray());

        Assert.That(await received.Task.WaitAsync(TimeSpan.FromSeconds(60)), Is.Null);
        await link.DisposeAsync();
    }

    [Test]
    public async Task Node_started_inside_an_activity_should_serve_calls_outside_of_it()
    {
        await using MemoryCluster cluster = new();
        Node caller = await cluster.StartAsync("caller");
        Node node;
        using (_application.StartActivity("request"))
        {
            node = await cluster.StartAsync("alpha");
        }

        ConcurrentQueue<Activity?> inHandler = [];
        node.Handle(Methods.Count, (_, _, _) =>
        {
            inHandler.Enqueue(Activity.Current);
            return ValueTask.CompletedTask;
        });
        _listener.Dispose();
        await Task.WhenAll(Enumerable.Range(0, 100).Select(i =>
            caller.CallAsync(node.Address, Methods.Count, i, null, cluster.Token).AsTask()));
        Assert.That(inHandler, Has.Exactly(100).Items.And.All.Null);
    }

    /// <summary>The system's clock; notes for each timer whether it takes along the context of who makes it.</summary>
    private sealed class ContextTimes : TimeProvider
    {
        public ConcurrentQueue<bool> Flowing { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Flowing.Enqueue(!ExecutionContext.IsFlowSuppressed());
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }

    /// <summary>A child that prints what it is given.</summary>
    private sealed class PrintingNode : LaunchedNode
    {
        private readonly Pipe _output = new();
        private readonly TaskCompletionSource<int> _exited = new();

        public PrintingNode()
        {
            Output = _output.Reader.AsStream();
        }

        public override Stream Input => Stream.Null;

        public override Stream Output { get; }

        public override Task<int> Exited => _exited.Task;

        public ValueTask<FlushResult> PrintAsync(byte[] text) => _output.Writer.WriteAsync(text);

        public override void Kill()
        {
            _output.Writer.Complete();
            _exited.TrySetResult(0);
        }

        public override ValueTask DisposeAsync()
        {
            Kill();
            return ValueTask.CompletedTask;
        }
    }
}
