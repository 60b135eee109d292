using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>The propagation of <c>tracestate</c> and baggage by calls and messages.</summary>
internal sealed class BaggageTests
{
    private const string State = "vendor=abc,other=1";
    private const string Tenant = "Müller, Söhne = 100 %";

    private static readonly RpcMethod<string, string> s_relay = RpcMethod.Create<string, string>("relay");

    [Test]
    public Task Nested_calls_should_carry_state_and_baggage([Values] bool hasListener, [Values] bool isLegacy) =>
        TestCluster.RunAsync(1, (hasListener, isLegacy), static async (cluster, arguments) =>
        {
            using ActivityListener? listener = arguments.hasListener ? Listen() : null;
            using PropagatorScope propagator = new(arguments.isLegacy
                ? DistributedContextPropagator.CreatePreW3CPropagator()
                : DistributedContextPropagator.CreateW3CPropagator());
            INode[] nodes = await StartAsync(cluster, 3);
            nodes[1].Handle(s_relay, (text, _, token) => nodes[1].CallAsync(nodes[2].Address, Desk.Ask, text, null, token));

            using (Activity request = StartRequest("replaced"))
            {
                using Activity child = new Activity("child").AddBaggage("tenant", Tenant).Start();
                Assert.That(await nodes[0].CallAsync(nodes[1].Address, s_relay, ""), Is.EqualTo($"{State}|{Tenant}"));
                Assert.That(await nodes[0].CallAsync(nodes[0].Address, Desk.Ask, ""), Is.EqualTo($"{State}|{Tenant}"));
            }

            Assert.That(await nodes[0].CallAsync(nodes[1].Address, s_relay, ""), Is.EqualTo("|"));
        });

    [Test]
    public Task Messages_should_each_carry_their_own_baggage_to_every_member(
        [Values("broadcast", "tree")] string strategy, [Values(10, 1_000_000)] int bytes) =>
        TestCluster.RunAsync(1, (strategy, bytes), static async (cluster, arguments) =>
        {
            using ActivityListener listener = Listen();
            List<string> seen = [];
            GroupOptions group = new()
            {
                Strategy = arguments.strategy == "tree" ? GossipStrategies.Tree() : GossipStrategies.Broadcast,
                Fanout = Fanout.Constant(2),
            };
            for (int i = 0; i < 8; i++)
            {
                await cluster.StartAsync($"web{i}", host => host.Services
                    .AddNodeGroups(options => options.GroupDefaults = group)
                    .AddNodeGroupsHandler(Desk.Ask, (INode _, string text) => Record($"call {text}"))
                    .AddNodeGroupsSubscriber(Desk.News, (INode _, Rumor<string> news, CancellationToken _) =>
                        Task.FromResult(Record($"message {news.Value.TrimEnd()}"))));
            }

            await cluster.DelayAsync(Seconds(5));
            IGroup all = cluster.Hosts[0].Node.All;
            foreach (string tenant in (string[])["a", "b"])
            {
                using Activity request = StartRequest(tenant);
                await all.GossipAsync(Desk.News, tenant.PadRight(arguments.bytes));
                await all.GossipCallAsync(Desk.Ask, tenant);
            }

            await all.GossipAsync(Desk.News, "none");
            await cluster.DelayAsync(Seconds(5));

            string[] expected =
                [$"message a {State}|a", $"call a {State}|a", $"message b {State}|b", $"call b {State}|b", "message none |"];
            Assert.That(seen.CountBy(static line => line), Is.EquivalentTo(expected.ToDictionary(static line => line, static _ => 8)));

            string Record(string what)
            {
                seen.Add($"{what} {Describe()}");
                return "";
            }
        });

    [Test]
    public Task Entries_that_do_not_fit_should_be_omitted_and_counted() => TestCluster.RunAsync(1, static async cluster =>
    {
        using OmittedEntries omitted = new();
        using ActivityListener listener = Listen();
        INode[] nodes = await StartAsync(cluster, 2);
        List<string> keys = [];
        nodes[1].Handle(s_relay, (_, _, _) =>
        {
            keys.Add(string.Join(' ', Activity.Current!.Baggage.Select(static entry => entry.Key).Order()));
            return ValueTask.FromResult("");
        });
        nodes[0].Handle(s_relay, static (_, _, _) => ValueTask.FromResult(""));
        using Activity request = StartRequest("a").AddBaggage("large", new string('x', 7_000));

        await nodes[0].CallAsync(nodes[1].Address, s_relay, "");
        Assert.That(omitted.Count, Is.Zero);
        await nodes[0].All.GossipCallAsync(s_relay, "");
        await cluster.DelayAsync(Seconds(1));
        Assert.That(omitted.Count, Is.EqualTo(1));

        // This propagator has no limit of its own, and does not validate the state.
        request.AddBaggage("huge", new string('x', 100_000)).TraceStateString = "vendor=ä";
        using (new PropagatorScope(DistributedContextPropagator.CreatePreW3CPropagator()))
        {
            await nodes[0].CallAsync(nodes[1].Address, s_relay, "");
        }

        Assert.That(keys, Is.EqualTo(["large tenant", "tenant", "large tenant"]));
        Assert.That(omitted.Count, Is.EqualTo(3));

        (omitted.Count, request.TraceStateString) = (0, null);
        await nodes[0].CallAsync(nodes[1].Address, s_relay, "");
        Assert.That(omitted.Count, Is.EqualTo(3 - keys[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries).Length).And.Positive);
    });

    [Test]
    public Task Call_should_cost_further_bytes_only_if_it_has_headers_to_propagate() => TestCluster.RunAsync(1, static async cluster =>
    {
        INode[] nodes = await StartAsync(cluster, 2);
        await MeasureAsync();

        using Activity request = new Activity("request").Start();
        long plain = await MeasureAsync();
        request.AddBaggage("tenant", "a");
        long withBaggage = await MeasureAsync();
        using PropagatorScope propagator = new(new ThrowingPropagator());

        Assert.That(await MeasureAsync(), Is.EqualTo(plain), "the propagator decides, and its exception fails no call");
        Assert.That(withBaggage - plain, Is.InRange(28, 64));

        async Task<long> MeasureAsync()
        {
            // Probes also count, so the smallest of several samples is that of the call alone.
            long smallest = long.MaxValue;
            for (int i = 0; i < 3; i++)
            {
                long before = cluster.Hosts[0].BytesSent;
                await nodes[0].CallAsync(nodes[1].Address, Desk.Ask, "");
                smallest = Math.Min(smallest, cluster.Hosts[0].BytesSent - before);
            }

            return smallest;
        }
    });

    [Test]
    public Task Baggage_should_displace_no_message_or_call_in_a_small_heap([Values] bool isCall) =>
        TestCluster.RunAsync(1, isCall, static async (cluster, isCall) =>
        {
            const int Count = 8_000;
            using ActivityListener listener = Listen();
            using OmittedEntries omitted = new();
            TaskCompletionSource resumed = new();
            List<bool> hadBaggage = [];
            TestHost sender = await cluster.StartAsync("sender");
            TestHost reader = await cluster.StartAsync(
                "reader",
                host => host.Services
                    .AddNodeGroupsHandler(Desk.Ask, (INode _, string _, CancellationToken _) => RecordAsync())
                    .AddNodeGroupsSubscriber(Desk.News, (INode _, Rumor<string> _, CancellationToken _) => RecordAsync()),
                new TestHostSetup { HeapLimit = 48 << 20 });
            await cluster.DelayAsync(Seconds(5));

            List<Task> sent = [];
            for (int i = 0; i < Count; i++)
            {
                sent.Add(await SendAsync());
            }

            await cluster.DelayAsync(Seconds(1));
            resumed.SetResult();
            await Task.WhenAll(sent);
            await cluster.UntilAsync(() => hadBaggage.Count == Count, Seconds(5));
            Assert.That(omitted.Count, Is.EqualTo(hadBaggage.Count(static had => !had)).And.InRange(Count / 2, Count - 1_000));

            await await SendAsync();
            await cluster.UntilAsync(() => hadBaggage.Count > Count, Seconds(5));
            Assert.That(hadBaggage[^1], Is.True);

            async Task<Task> SendAsync()
            {
                using Activity request = new Activity("request").AddBaggage("tenant", new string('x', 900)).Start();
                if (isCall)
                {
                    return sender.Node.CallAsync(reader.Address, Desk.Ask, "").AsTask();
                }

                await sender.Node.All.GossipAsync(Desk.News, "");
                return Task.CompletedTask;
            }

            async Task<string> RecordAsync()
            {
                await resumed.Task;
                hadBaggage.Add(Activity.Current?.GetBaggageItem("tenant") is not null);
                return "";
            }
        });

    [Test]
    public Task Large_baggage_should_fail_no_call_of_a_burst_that_fills_the_link() => TestCluster.RunAsync(1, static async cluster =>
    {
        using OmittedEntries omitted = new();
        INode[] nodes = await StartAsync(cluster, 2);
        cluster.Hosts[0].UploadLimit = 125_000_000;
        using Activity request = new Activity("request").AddBaggage("tenant", new string('x', 8_000)).Start();

        string[] seen = await Task.WhenAll(Enumerable.Range(0, 20_000).Select(async _ =>
            (await nodes[0].CallAsync(nodes[1].Address, Desk.Ask, ""))[..1]));

        Assert.That(seen, Has.Length.EqualTo(20_000));
        Assert.That(omitted.Count, Is.InRange(1, 19_500));
        Assert.That(await nodes[0].CallAsync(nodes[1].Address, Desk.Ask, ""), Has.Length.GreaterThan(8_000));
    });

    private static async Task<INode[]> StartAsync(TestCluster cluster, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await cluster.StartAsync(
                $"web{i}", static host => host.Services.AddNodeGroupsHandler(Desk.Ask, static (INode _, string _) => Describe()));
        }

        await cluster.DelayAsync(Seconds(5));
        return [.. cluster.Hosts.Select(static host => host.Node)];
    }

    private static Activity StartRequest(string tenant) =>
        new Activity("request") { TraceStateString = State }.AddBaggage("tenant", tenant).Start();

    private static string Describe() => $"{Activity.Current?.TraceStateString}|{Activity.Current?.GetBaggageItem("tenant")}";

    private static ActivityListener Listen()
    {
        ActivityListener listener = new()
        {
            ShouldListenTo = static _ => true,
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private sealed class OmittedEntries : IDisposable
    {
        private readonly MeterListener _listener = new();

        public OmittedEntries()
        {
            _listener.InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Name == NodeGroupsTelemetry.TraceEntriesOmitted)
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            };
            _listener.SetMeasurementEventCallback<long>((_, count, _, _) => Count += count);
            _listener.Start();
        }

        public long Count { get; set; }

        public void Dispose() => _listener.Dispose();
    }

    private sealed class PropagatorScope : IDisposable
    {
        private readonly DistributedContextPropagator _previous = DistributedContextPropagator.Current;

        public PropagatorScope(DistributedContextPropagator propagator) => DistributedContextPropagator.Current = propagator;

        public void Dispose() => DistributedContextPropagator.Current = _previous;
    }

    private sealed class ThrowingPropagator : DistributedContextPropagator
    {
        public override IReadOnlyCollection<string> Fields => [];

        public override void Inject(Activity? activity, object? carrier, PropagatorSetterCallback? setter) =>
            throw new NotSupportedException();

        public override void ExtractTraceIdAndState(
            object? carrier, PropagatorGetterCallback? getter, out string? traceId, out string? traceState) =>
            throw new NotSupportedException();

        public override IEnumerable<KeyValuePair<string, string?>> ExtractBaggage(object? carrier, PropagatorGetterCallback? getter) =>
            throw new NotSupportedException();
    }
}
