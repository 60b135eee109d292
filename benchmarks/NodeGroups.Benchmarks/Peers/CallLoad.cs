using System.Diagnostics;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>Calls, a number at a time.</summary>
internal sealed class CallLoad(ICallSystem system, int bytes, int callers) : ILoad
{
    private readonly byte[] _argument = new byte[bytes];
    private volatile bool _isOver;

    public Task StartAsync() => system.StartAsync(bytes);

    public async Task<long> RunAsync(TimeSpan time)
    {
        _isOver = false;
        Task<long>[] calling = [.. Enumerable.Range(0, callers).Select(_ => Task.Run(CallAsync))];
        await Task.Delay(time);
        _isOver = true;
        return (await Task.WhenAll(calling)).Sum();
    }

    public async Task<double> TimeSingleAsync()
    {
        long started = Stopwatch.GetTimestamp();
        await system.CallAsync(_argument);
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }

    public ValueTask DisposeAsync() => system.DisposeAsync();

    private async Task<long> CallAsync()
    {
        long calls = 0;
        for (; !_isOver; calls++)
        {
            await system.CallAsync(_argument);
        }

        return calls;
    }
}
