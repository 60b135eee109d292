using System.Diagnostics;
using System.Globalization;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Frameworks;

/// <summary>The processes of one cluster, which start at one moment. The first publishes and calls. Disposing kills them.</summary>
internal sealed class MemberProcesses : IDisposable
{
    private readonly RunningProgram[] _all;
    private readonly List<RunningProgram> _running;
    private readonly CancellationToken _token;

    public MemberProcesses(string framework, int size, string redis, bool hasShortTimers, CancellationToken token)
    {
        string ports = string.Join(',', BrokerServer.FindFreePorts(size));
        _all = [.. Enumerable.Range(0, size).Select(index =>
            new RunningProgram(SelfStart.Create(MemberProgram.Name, framework, $"{index}", ports, redis, $"{hasShortTimers}")))];
        _running = [.. _all];
        _token = token;
    }

    public int Count => _running.Count;

    public double MeanMebibytes => _running.Average(static one => one.MeasureResidentBytes() >> 20);

    public Task<double[]> OrderFirstAsync(string order, int number = 0) => OrderAsync(_running[0], order, number);

    public Task<double[][]> OrderOthersAsync(string order, int number = 0) =>
        Task.WhenAll(_running.Skip(1).Select(member => OrderAsync(member, order, number)));

    public Task<double[][]> OrderAllAsync(string order, int number = 0) => Task.WhenAll(_running.Select(member => OrderAsync(member, order, number)));

    /// <returns>The seconds until each running member takes exactly the running ones for alive.</returns>
    /// <exception cref="TimeoutException">One never does.</exception>
    public async Task<double> AwaitAgreementAsync()
    {
        long start = Stopwatch.GetTimestamp();
        return Array.TrueForAll(await OrderAllAsync("await-members", Count), static answer => answer is [1])
            ? Stopwatch.GetElapsedTime(start).TotalSeconds
            : throw new TimeoutException($"The members have not agreed that {Count} are alive.");
    }

    /// <summary>Kills or freezes the last member.</summary>
    /// <returns>The seconds until all others have noticed that.</returns>
    public Task<double> LoseMemberAsync(Action<RunningProgram> fault)
    {
        fault(_running[^1]);
        _running.RemoveAt(Count - 1);
        return AwaitAgreementAsync();
    }

    public void Dispose() => Array.ForEach(_all, static member => member.Dispose());

    private async Task<double[]> OrderAsync(RunningProgram member, string order, int number)
    {
        await member.Input.WriteLineAsync($"{order} {number}");
        string answer = await member.ReadLineAsync(_token) ?? throw new IOException("A member has ended.");
        return Array.ConvertAll(answer.Split(' ', StringSplitOptions.RemoveEmptyEntries), static word => double.Parse(word, CultureInfo.InvariantCulture));
    }
}
