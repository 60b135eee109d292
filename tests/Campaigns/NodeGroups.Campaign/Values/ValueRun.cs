using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>What the <see cref="ValueWorkload"/> of all hosts share, and the checks that need all of them.</summary>
internal sealed class ValueRun(Referee referee)
{
    /// <summary>The time after the last fault in which all members have equal values.</summary>
    private static readonly TimeSpan s_agreementLimit = TimeSpan.FromSeconds(60);

    public static IReadOnlyList<string> Keys { get; } = [.. Enumerable.Range(0, 30).Select(static i => $"k{i}")];

    public WriteHistory History { get; } = new();

    /// <summary>Gets whether the values are those of <c>all</c>, and not of a live group.</summary>
    public bool UsesAll { get; } = referee.Random.Next(2) == 0;

    /// <summary>Gets or sets whether the workloads write by themselves.</summary>
    public bool IsWriting { get; set; }

    public ValueWorkload[] Running =>
    [
        .. referee.Cluster.Hosts.Where(static host => host.IsRunning).Select(static host => host.Get<ValueWorkload>()),
    ];

    public bool IsRunning(ValueWorkload workload) => Running.Contains(workload);

    public static bool AreEqual(IReadOnlyDictionary<string, long> one, IReadOnlyDictionary<string, long> other) =>
        one.SequenceEqual(other);

    /// <summary>Starts the hosts that have ended, all at once, waits until all agree, and looks for lost
    /// writes.</summary>
    public async Task CheckAgreementAsync()
    {
        TestCluster cluster = referee.Cluster;
        await Task.WhenAll(cluster.Hosts.Where(static host => !host.IsRunning).Select(cluster.RestartAsync));
        ValueWorkload[] all = Running;
        await cluster.UntilAsync(() => all.All(one => IsInStep(one, all)), s_agreementLimit);

        // A removal that only some know shows when an older value meets it, which takes a comparison.
        await cluster.DelayAsync(TimeSpan.FromSeconds(15));
        await cluster.UntilAsync(() => all.All(one => IsInStep(one, all)), s_agreementLimit - TimeSpan.FromSeconds(15));
        foreach (string key in Keys)
        {
            long? value = all[0].Values!.TryGetValue(key, out long number) ? number : null;
            if (History.FindLost(key, value) is { } lost)
            {
                referee.Report($"All agree on {value?.ToString() ?? "no value"} for {key}, so {lost} is lost.");
            }
        }
    }

    private static bool IsInStep(ValueWorkload one, ValueWorkload[] all) =>
        one.Node.All.View.Members.Count == all.Length
        && one.Values is { IsComplete: true } values && all[0].Values is { } first
        && AreEqual(values.Entries, first.Entries);
}
