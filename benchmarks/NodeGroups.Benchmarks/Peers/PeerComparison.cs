namespace NodeGroups.Benchmarks.Peers;

/// <summary>Compares NodeGroups with plain sockets and other libraries.</summary>
internal static class PeerComparison
{
    private static readonly (string Name, Func<ISpreadSystem> Create)[] s_spreading =
    [
        ("broadcast", static () => new NodeGroupsSpread("broadcast")),
        ("auto", static () => new NodeGroupsSpread("auto")),
        ("broadcast-in-place", static () => new NodeGroupsSpread("broadcast", isInPlace: true)),
        ("auto-in-place", static () => new NodeGroupsSpread("auto", isInPlace: true)),
        ("push", static () => new NodeGroupsSpread("push")),
        ("ring", static () => new NodeGroupsSpread("ring")),
        ("plumtree", static () => new NodeGroupsSpread("plumtree")),
        ("tree", static () => new NodeGroupsSpread("tree")),
        ("NetMQ", static () => new NetMqSpread()),
    ];

    private static readonly (string Name, Func<ICallSystem> Create)[] s_calling =
    [
        ("calls", static () => new NodeGroupsCalls()),
        ("gRPC", static () => new GrpcCalls()),
    ];

    /// <summary>Gets the names of the systems.</summary>
    public static IEnumerable<string> Names =>
        s_spreading.Select(static one => one.Name).Concat(s_calling.Select(static one => one.Name));

    public static async Task RunAsync(PeerPlan plan)
    {
        foreach (int nodes in plan.Sizes)
        {
            PeerPlan size = plan with { Nodes = nodes, Publishers = plan.AllPublish ? nodes : 1 };
            await CompareAsync(
                $"{nodes} nodes, {plan.Bytes} bytes, {(plan.AllPublish ? "all publish" : "one publishes")}",
                "deliveries/s",
                size,
                new SpreadLoad(new PlainMesh(), size),
                s_spreading.Select(one => (one.Name, (Func<ILoad>)(() => new SpreadLoad(one.Create(), size)))));
        }

        foreach (int callers in plan.Callers)
        {
            await CompareAsync(
                $"{callers} {(callers == 1 ? "caller" : "callers")}, {plan.Bytes} bytes",
                "calls/s",
                plan,
                new CallLoad(new PlainCalls(), plan.Bytes, callers),
                s_calling.Select(
                    one => (one.Name, (Func<ILoad>)(() => new CallLoad(one.Create(), plan.Bytes, callers)))));
        }
    }

    private static async Task CompareAsync(
        string title, string unit, PeerPlan plan, ILoad sockets, IEnumerable<(string Name, Func<ILoad> Create)> systems)
    {
        (string Name, Func<ILoad> Create)[] chosen =
            [.. systems.Where(one => plan.Only.Count == 0 || plan.Only.Contains(one.Name))];
        if (chosen.Length == 0)
        {
            return;
        }

        Console.WriteLine();
        Console.WriteLine(
            $"{title,-38}{unit,14}  {"ratio (range)",-20}{"p50 ms",14}{"p99 ms",14}{"bytes",9}{"CPU µs",9}");
        await using (sockets)
        {
            await Contest.WarmUpAsync(sockets, plan);
            WriteLine("sockets, against themselves", await Contest.RunAsync(sockets, sockets, plan));
            foreach ((string name, Func<ILoad> create) in chosen)
            {
                try
                {
                    await using ILoad load = create();
                    await Contest.WarmUpAsync(load, plan);
                    WriteLine(name, await Contest.RunAsync(load, sockets, plan));
                }
                catch (TimeoutException exception)
                {
                    Console.WriteLine($"{name} is left out: {exception.Message}");
                }
            }
        }
    }

    private static void WriteLine(string name, Contest contest)
    {
        Figures own = contest.Own;
        Console.WriteLine(
            $"{name,-38}{Figures.Quantile(own.Rates, 0.5),14:N0}  "
            + $"{$"{Ratio(0.5)} ({Ratio(0.25)} to {Ratio(0.75)})",-20}{Time(0.5),14}{Time(0.99),14}"
            + $"{own.AllocatedBytes,9:N0}{own.ProcessorMicroseconds,9:0.00}");

        string Ratio(double share) => $"{Figures.Quantile(contest.Ratios, share):0.00}";

        string Time(double share) =>
            $"{Figures.Quantile(own.Milliseconds, share):0.00} ({contest.Slowness(share):0.0}×)";
    }
}
