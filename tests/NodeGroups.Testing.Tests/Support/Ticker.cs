using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>Counts the seconds of its host's clock, and notes how it ends.</summary>
internal sealed class Ticker(TimeProvider clock) : BackgroundService
{
    private int _ticks;

    public int Ticks => Volatile.Read(ref _ticks);

    public bool RanFinally { get; private set; }

    public bool IsDisposed { get; private set; }

    public override void Dispose()
    {
        IsDisposed = true;
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), clock, stoppingToken);
                Interlocked.Increment(ref _ticks);
            }
        }
        finally
        {
            RanFinally = true;
        }
    }
}
