using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Links are broken for seconds, or for longer than members keep a message.</summary>
internal abstract class Cut(Shop shop) : Incident(shop)
{
    protected TimeSpan Duration { get; } = shop.Referee.Random.Next(3) == 0 ? shop.Referee.Draw(80, 130) : shop.Referee.Draw(1, 40);

    /// <summary>Excuses links that the caller has broken, and heals them at the end.</summary>
    protected async Task KeepBrokenAsync(TestHost[] victims, TestHost[] others)
    {
        Ward.Excuse(Excuses.Cut, Duration, victims);
        Task healed = Task.WhenAll(victims.Select(HealAsync));

        // A loss must also be noticed if no later message reveals it.
        if (Referee.Random.Next(2) == 0)
        {
            await Cluster.DelayAsync(Duration / 5);
            Shop.HasLoad = false;
        }

        await healed;

        async Task HealAsync(TestHost victim)
        {
            await LastAsync(victim, Duration);
            Array.ForEach(others, other => Cluster.Heal(victim, other));
        }
    }
}

/// <summary>Up to half of the instances are cut off. Often they lose the database, too, which returns a little later.</summary>
internal sealed class Partition(Shop shop) : Cut(shop)
{
    public override Task RunAsync()
    {
        TestHost[] victims = DrawVictims()[..Referee.Random.Next(1, 1 + (Fleet.Instances.Count / 2))];
        TestHost[] others = [.. Cluster.Hosts.Where(host => !victims.Any(victim => victim.Address == host.Address))];
        Cluster.Cut(victims, others);
        return Task.WhenAll(
            KeepBrokenAsync(victims, others),
            HideDatabaseAsync(Referee.Random.Next(2) == 0 ? victims : [], Cluster.DelayAsync(Duration + Referee.Draw(0, 20))));
    }
}

/// <summary>An instance is cut off while the only seed node is down. Afterwards, the two sides have to find each other alone.</summary>
internal sealed class PartitionWithoutSeeds(Shop shop) : Cut(shop)
{
    public override bool CanStart =>
        Shop.Settings.Seeds == SeedChoice.OneInstance && Fleet.Instances.Count > 2 && Fleet.Instances.Exists(Fleet.IsSeed);

    public override int Weight => 7;

    public override bool IsOperation => true;

    public override async Task RunAsync()
    {
        TestHost seed = Fleet.Instances.Find(Fleet.IsSeed)!;
        TestHost[] others = [.. DrawVictims().Except([seed])];
        Cluster.Cut(others[..1], others[1..]);
        await Task.WhenAll(KeepBrokenAsync(others[..1], others[1..]), Fleet.StopAsync(seed));
        if (IsAlone)
        {
            await Cluster.UntilAsync(() => others[0].Node.All.View.Members.Count == others.Length, TimeSpan.FromMinutes(1));
        }

        await Fleet.RestartAsync(seed);
    }
}

/// <summary>A machine loses its network, and dies soon after. What it has sent meanwhile never arrives.</summary>
internal sealed class UnheardCrash(Shop shop) : Incident(shop)
{
    public override async Task RunAsync()
    {
        TestHost victim = DrawVictims()[0];
        TestHost[] others = [.. Cluster.Hosts.Where(host => host.Address != victim.Address)];
        TimeSpan duration = Referee.Draw(0.5, 3);
        Ward.Excuse(Excuses.Cut, duration, victim);
        Cluster.Cut([victim], others);
        await LastAsync(victim, duration);
        bool isKilled = Fleet.TryKill(victim, isSilent: true);
        Array.ForEach(others, other => Cluster.Heal(victim, other));
        await (isKilled ? Fleet.RestartAsync(victim) : Task.CompletedTask);
    }
}

internal sealed class BrokenLink(Shop shop) : Cut(shop)
{
    public override Task RunAsync()
    {
        TestHost[] ends = DrawVictims();
        Cluster.Cut(ends[0], ends[1]);
        return KeepBrokenAsync([ends[0]], [ends[1]]);
    }
}

internal sealed class OneWayLink(Shop shop) : Cut(shop)
{
    public override Task RunAsync()
    {
        TestHost[] ends = DrawVictims();
        int from = Referee.Random.Next(2);
        Cluster.CutOneWay(ends[from], ends[1 - from]);
        return KeepBrokenAsync([ends[0]], [ends[1]]);
    }
}

/// <summary>All links lose frames, or take long.</summary>
internal sealed class PoorNetwork(Shop shop) : Incident(shop)
{
    public override async Task RunAsync()
    {
        TimeSpan usual = Cluster.Latency;
        TimeSpan duration = Referee.Draw(5, 60);
        Ward.Excuse(Excuses.Cut, duration, Fleet.Instances);
        if (Referee.Random.Next(2) == 0)
        {
            Cluster.Loss = Referee.Choose([0.01, 0.05, 0.3]);
        }
        else
        {
            Cluster.Latency = TimeSpan.FromMilliseconds(Referee.Choose([5, 50, 400]));
        }

        await Cluster.DelayAsync(duration);
        Cluster.Loss = 0;
        Cluster.Latency = usual;
    }
}

/// <summary>One instance fills its upload of 1 to 4 Mbit/s with an export.</summary>
internal sealed class FullLink(Shop shop) : Incident(shop)
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_export = Topic.CreateBytes("export");

    public override async Task RunAsync()
    {
        TestHost victim = DrawVictims()[0];
        ShopInstance instance = victim.Get<ShopInstance>();
        TimeSpan duration = Referee.Draw(5, 20);
        Ward.Excuse(Excuses.Late | Excuses.Silent | Excuses.CutOff, duration, victim);
        victim.UploadLimit = Referee.Random.Next(125_000, 500_000);
        Task over = LastAsync(victim, duration);

        // Virtual time stands still while a publisher never waits, as one that is alone does.
        for (int i = 0; i < 500 && !over.IsCompleted && Shop.Ready.Contains(instance); i++)
        {
            await Task.WhenAny(over, instance.Group.GossipAsync(s_export, new byte[20_000]).AsTask());
        }

        await over;
        victim.UploadLimit = null;
    }
}

/// <summary>The route between the zones becomes longer for minutes, as on a backup line. A distant member is not slow.</summary>
internal sealed class LongerRoute(Shop shop) : Incident(shop)
{
    public override bool CanStart => Fleet.Instances.DistinctBy(static host => host.Zone).Count() > 1;

    public override int Weight => 3;

    public override async Task RunAsync()
    {
        TestZoneLink link = Cluster.LinkBetween(Fleet.NearZone, Fleet.FarZone);
        link.Delay = Referee.Draw(0.04, 0.12);
        await Cluster.DelayAsync(TimeSpan.FromSeconds(40));
        if (IsAlone)
        {
            Shop.HasLoad = false;
            await Cluster.UntilAsync(
                () => Fleet.Instances.TrueForAll(static host => host.Node.GetStatus().SlowMembers.Count == 0), TimeSpan.FromMinutes(6));
        }

        link.Delay = TimeSpan.Zero;
    }
}

/// <summary>Only joining nodes need the name of the seed nodes. It fails for less than the time for which they wait.</summary>
internal sealed class FailingLookUps(Shop shop) : Incident(shop)
{
    public override bool CanStart => Fleet.HasName;

    public override async Task RunAsync()
    {
        TimeSpan duration = TimeSpan.FromSeconds(Referee.DrawLogarithmic(1, 18));
        int size = Fleet.Instances.Count;
        Fleet.FailLookUps(duration, isSilent: Referee.Random.Next(2) == 0);
        await Task.WhenAll(Fleet.StartAsync(), Cluster.DelayAsync(duration));
        await (IsAlone ? Fleet.ScaleAsync(size) : Task.CompletedTask);
    }
}
