using NodeGroups.Testing;
using NodeGroups.Values;

namespace NodeGroups.Campaign;

/// <summary>Faults at the worst moment for a promise about values, which random ones seldom hit. Each trial starts with
/// all hosts running and in agreement.</summary>
/// <param name="referee">The referee.</param>
/// <param name="run">The run.</param>
/// <param name="hasFolders">Whether any host has a data folder.</param>
internal sealed class ValueTrials(Referee referee, ValueRun run, bool hasFolders)
{
    /// <summary>One more removal than a group remembers.</summary>
    private const int ForgettingRemovals = 16_385;

    private readonly TestCluster _cluster = referee.Cluster;

    public Task RunOneAsync()
    {
        TestHost[] hosts = [.. _cluster.Hosts];
        referee.Random.Shuffle(hosts);
        return referee.Random.Next(4) switch
        {
            0 => LoseWriterAsync(hosts[0]),
            1 => WriteWithEqualStampsAsync(hosts),
            2 when hasFolders => RestartAllAsync(hosts),
            _ => JoinTogetherAsync(hosts),
        };
    }

    /// <summary>A host with a folder misses a removal, and so many more that no member remembers the first.</summary>
    public async Task ReturnWithOutdatedFolderAsync()
    {
        (TestHost writer, TestHost late) = (_cluster.Hosts[0], _cluster.Hosts[1]);
        string key = referee.Choose(ValueRun.Keys);
        ValueWorkload workload = writer.Get<ValueWorkload>();
        await workload.WriteAsync(key, isRemoval: false);
        await run.CheckAgreementAsync();
        await _cluster.StopAsync(late);

        // Above every earlier stamp, whatever the clocks have been.
        writer.ClockOffset = TimeSpan.FromDays(800);
        await workload.WriteAsync(key, isRemoval: true);
        await _cluster.DelayAsync(TimeSpan.FromSeconds(1));
        foreach (int[] batch in Enumerable.Range(0, ForgettingRemovals).Chunk(128))
        {
            await Task.WhenAll(batch.Select(i => workload.Values!.RemoveAsync($"filler-{i}").AsTask()));
        }

        await _cluster.DelayAsync(TimeSpan.FromMinutes(2));
    }

    private async Task LoseWriterAsync(TestHost writer)
    {
        (Write write, WriteResult result) = await WriteAsync(writer);
        _cluster.Crash(writer);
        if (!result.IsCopied)
        {
            referee.Report($"Without a fault, {write} was not copied.");
        }

        Func<bool> earlier = write.MustSurvive;
        ValueWorkload[] others = run.Running;
        write.MustSurvive = () => earlier() || others.All(run.IsRunning);
    }

    /// <summary>After a write with a clock that is far ahead, both sides of a cut count on from its stamp.</summary>
    private async Task WriteWithEqualStampsAsync(TestHost[] hosts)
    {
        string key = referee.Choose(ValueRun.Keys);
        TimeSpan offset = hosts[0].ClockOffset;
        hosts[0].ClockOffset = TimeSpan.FromDays(366);
        await hosts[0].Get<ValueWorkload>().WriteAsync(key, isRemoval: false);
        hosts[0].ClockOffset = offset;
        await _cluster.DelayAsync(TimeSpan.FromSeconds(1));
        _cluster.Cut(hosts[..1], hosts[1..]);
        await Task.WhenAll(hosts[..2].Select(host => host.Get<ValueWorkload>().WriteAsync(key, isRemoval: false)));

        // Longer than gossip keeps the writes.
        await _cluster.DelayAsync(TimeSpan.FromSeconds(90));
        _cluster.Heal();
    }

    private async Task RestartAllAsync(TestHost[] hosts)
    {
        await _cluster.StopAsync(hosts[^1]);
        (Write write, WriteResult result) = await WriteAsync(hosts[0]);
        if (!result.IsStored && run.Running.Any(static one => one.Node.All.View.Members.Any(
            static member => member.Tags.ContainsKey("nodegroups.stores"))))
        {
            referee.Report($"Without a fault, {write} was not stored.");
        }

        if (referee.Random.Next(2) == 0)
        {
            Array.ForEach(hosts, _cluster.Crash);
        }
        else
        {
            await Task.WhenAll(hosts.Select(_cluster.StopAsync));
        }
    }

    /// <summary>All but one leave and come back at once, while that one may be slow.</summary>
    private async Task JoinTogetherAsync(TestHost[] hosts)
    {
        TestHost[] joining = hosts[1..];
        await Task.WhenAll(joining.Select(host => run.UsesAll ? _cluster.StopAsync(host) : Of(host).LeaveAsync()));
        await WriteAsync(hosts[0]);
        IReadOnlyDictionary<string, long> expected = Of(hosts[0]).Values!.Entries;
        await _cluster.DelayAsync(TimeSpan.FromSeconds(referee.Choose([1, 90])));
        if (!run.UsesAll)
        {
            _cluster.Pause(hosts[0], referee.Draw(0.001, 1));
        }

        await Task.WhenAll(joining.Select(host => run.UsesAll ? _cluster.RestartAsync(host) : Of(host).JoinAsync()));
        await _cluster.UntilAsync(() => joining.All(static host => Of(host).Values is not null));
        foreach (TestHost host in joining)
        {
            if (Of(host).FirstCopy is not { } copy || !ValueRun.AreEqual(copy, expected))
            {
                referee.Report($"{host} has joined without the values that {hosts[0]} had.");
            }
        }
    }

    private static ValueWorkload Of(TestHost host) => host.Get<ValueWorkload>();

    private Task<(Write Write, WriteResult Result)> WriteAsync(TestHost host) =>
        Of(host).WriteAsync(referee.Choose(ValueRun.Keys), isRemoval: referee.Random.Next(2) == 0);
}
