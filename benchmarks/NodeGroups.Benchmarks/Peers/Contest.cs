using System.Diagnostics;
using System.Runtime;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>Measures a system and plain sockets in short turns, one after the other: the speed of a shared machine
/// changes within seconds.</summary>
/// <param name="Own">The figures of the system.</param>
/// <param name="Sockets">Those of the sockets in the turns between.</param>
internal sealed record Contest(Figures Own, Figures Sockets)
{
    private const int SinglesOfTurn = 30;

    /// <summary>The warm-up ends when at most so many methods were compiled in <see cref="s_calm"/>.</summary>
    private const int FewMethods = 20;
    private static readonly TimeSpan s_calm = TimeSpan.FromSeconds(2);

    /// <summary>Gets the system's share of the sockets' speed in each round.</summary>
    public IEnumerable<double> Ratios => Own.Rates.Zip(Sockets.Rates, static (own, sockets) => own / sockets);

    /// <summary>Measures two systems that are warm.</summary>
    public static async Task<Contest> RunAsync(ILoad own, ILoad sockets, PeerPlan plan)
    {
        Contest contest = new(new Figures(), new Figures());
        for (int round = 0; round < plan.Rounds; round++)
        {
            await contest.Sockets.AddTurnAsync(sockets, plan.Time);
            await contest.Own.AddTurnAsync(own, plan.Time);
        }

        for (int round = 0; round < plan.Rounds; round++)
        {
            await contest.Sockets.AddSinglesAsync(sockets, SinglesOfTurn);
            await contest.Own.AddSinglesAsync(own, SinglesOfTurn);
        }

        return contest;
    }

    /// <summary>Starts a system, and lets it work until its code is compiled for speed.</summary>
    public static async Task WarmUpAsync(ILoad load, PeerPlan plan)
    {
        await load.StartAsync();
        long started = Stopwatch.GetTimestamp();
        long compiled = long.MaxValue;
        while (compiled > FewMethods && Stopwatch.GetElapsedTime(started) < plan.WarmUp)
        {
            long before = JitInfo.GetCompiledMethodCount();
            await load.RunAsync(plan.WarmUp < s_calm ? plan.WarmUp : s_calm);
            compiled = JitInfo.GetCompiledMethodCount() - before;
        }

        GC.Collect();
    }

    /// <summary>Gets how many times as long as over sockets a single operation takes.</summary>
    public double Slowness(double share) =>
        Figures.Quantile(Own.Milliseconds, share) / Figures.Quantile(Sockets.Milliseconds, share);
}
