using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Campaign;

/// <summary>Writes and watches the shared values of a group on one process. The process never goes back to a value that
/// it has seen beaten.</summary>
internal sealed class ValueWorkload(INode node, TimeProvider clock, Referee referee, ValueRun run) : BackgroundService
{
    private static readonly ValueMap<long> s_map = ValueMap.Create<long>("numbers");

    /// <summary>The last value that this process has read of each key, and its own last write.</summary>
    private readonly Dictionary<(string Key, bool IsOwn), Write> _seen = [];
    private IGroup? _group;

    /// <summary>Gets the map; null until the node has joined the group.</summary>
    public ISharedValues<long>? Values { get; private set; }

    /// <summary>Gets what the map had when it was first found complete; null until then.</summary>
    public IReadOnlyDictionary<string, long>? FirstCopy { get; private set; }

    public INode Node => node;

    /// <summary>Sets or removes a key.</summary>
    public async Task<(Write Write, WriteResult Result)> WriteAsync(string key, bool isRemoval)
    {
        ISharedValues<long> values = Values!;
        Read(values, key);
        Write write = run.History.Add(key, isRemoval, _seen.Values.Where(seen => seen.Key == key));
        _seen[(key, true)] = write;
        ValueTask<WriteResult> writing = isRemoval ? values.RemoveAsync(key) : values.SetAsync(key, write.Number);
        if (values.GetValueOrDefault(key, -1) != (isRemoval ? -1 : write.Number))
        {
            referee.Report($"On {node.Name}, {write} does not beat the value that was there.");
        }

        write.MustSurvive = () => Values == values && run.IsRunning(this);
        WriteResult result = await writing;
        if (result.IsStored)
        {
            write.MustSurvive = static () => true;
        }

        return (write, result);
    }

    public async Task LeaveAsync()
    {
        (Values, FirstCopy) = (null, null);
        _seen.Clear();
        await _group!.DisposeAsync();
    }

    public async Task JoinAsync()
    {
        _group = run.UsesAll ? node.All : await node.JoinAsync("work");
        ISharedValues<long> values = await _group.GetValuesAsync(s_map);
        (Values, FirstCopy) = (values, values.IsComplete ? values.Entries : null);
        _ = WatchAsync(values);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await JoinAsync();
            while (true)
            {
                await Task.Delay(referee.DrawPace(), clock, stoppingToken);
                if (run.IsWriting && Values is not null)
                {
                    await WriteAsync(referee.Choose(ValueRun.Keys), isRemoval: referee.Random.Next(3) == 0);
                }
            }
        }
        catch (ObjectDisposedException) when (stoppingToken.IsCancellationRequested)
        {
            // The host was stopped while it joined.
        }
    }

    private async Task WatchAsync(ISharedValues<long> values)
    {
        await foreach (ValueChange<long> change in values.WatchAsync())
        {
            if (Values == values)
            {
                Read(values, change.Key);
            }
        }
    }

    private void Read(ISharedValues<long> values, string key)
    {
        if (!values.TryGetValue(key, out long number))
        {
            return;
        }

        if (_seen.Values.FirstOrDefault(seen => seen.Key == key && seen.Beaten.Contains(number)) is { } newer)
        {
            referee.Report($"On {node.Name}, {run.History[number]} has returned after {newer}.");
        }

        _seen[(key, false)] = run.History[number];
    }
}
