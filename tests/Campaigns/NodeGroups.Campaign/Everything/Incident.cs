using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>One fault or operation. It tells the <see cref="Ward"/> what it excuses, and undoes itself.</summary>
/// <remarks>Each class that derives from this one is crossed with every <see cref="Workload"/> and every other incident.</remarks>
internal abstract class Incident(Shop shop)
{
    /// <summary>Gets whether the cluster has what it needs just now.</summary>
    public virtual bool CanStart => Fleet.Instances.Count > 1;

    /// <summary>Gets how many times as often as others it is drawn, because few clusters have what it needs.</summary>
    public virtual int Weight => 1;

    /// <summary>Gets whether it is an operation of the platform, which runs one at a time.</summary>
    public virtual bool IsOperation => false;

    /// <summary>Gets or sets whether the round has no other incident.</summary>
    public bool IsAlone { get; set; }

    protected Shop Shop => shop;

    protected Fleet Fleet => shop.Fleet;

    protected Ward Ward => shop.Ward;

    protected Referee Referee => shop.Referee;

    protected TestCluster Cluster => shop.Referee.Cluster;

    public abstract Task RunAsync();

    /// <summary>Returns the instances in a random order. Half of the time, the one that matters most is first.</summary>
    protected TestHost[] DrawVictims()
    {
        TestHost[] hosts = [.. Fleet.Instances];
        Referee.Random.Shuffle(hosts);
        return Referee.Random.Next(2) == 0 ? hosts : [.. hosts.OrderByDescending(host => host.Node.Id == shop.WorstVictim)];
    }

    /// <summary>Waits for a time, or until the victim's process has ended. Its successor is healthy.</summary>
    protected async Task LastAsync(TestHost victim, TimeSpan duration)
    {
        TaskCompletionSource retired = new();
        Fleet.Retired += OnRetired;
        await Task.WhenAny(retired.Task, Cluster.DelayAsync(duration));
        Fleet.Retired -= OnRetired;

        void OnRetired(TestHost host) => _ = host == victim && retired.TrySetResult();
    }

    /// <summary>Waits for a while. Unless a further incident hinders them, all workloads have to advance meanwhile.</summary>
    protected Task AwaitProgressAsync(string trouble) => Task.WhenAll(
        shop.Ready[0].Workloads.Where(_ => IsAlone).Select(workload => workload.AwaitProgressAsync(trouble))
            .Append(Cluster.DelayAsync(Referee.Draw(5, 40))));

    protected async Task HideDatabaseAsync(TestHost[] victims, Task until)
    {
        shop.WithoutDatabase.AddRange(victims.Select(static victim => victim.Address));
        await until;
        Array.ForEach(victims, victim => shop.WithoutDatabase.Remove(victim.Address));
    }
}
