using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>A process or its machine dies, and another one takes its place, or none does.</summary>
internal sealed class Crash(Shop shop) : Incident(shop)
{
    public override async Task RunAsync()
    {
        TestHost victim = DrawVictims()[0];
        Fleet.TryKill(victim, isSilent: Referee.Random.Next(2) == 0);
        await Cluster.DelayAsync(Referee.Draw(0, Referee.Choose([1, 25])));
        if (Fleet.IsSeed(victim) || !IsAlone || Referee.Random.Next(4) > 0)
        {
            await Fleet.RestartAsync(victim);
        }
    }
}

internal sealed class CrashLoop(Shop shop) : Incident(shop)
{
    public override async Task RunAsync()
    {
        TestHost victim = DrawVictims()[0];
        Task enough = AwaitProgressAsync($"{victim} is in a crash loop");
        while (!enough.IsCompleted && Fleet.TryKill(victim, isSilent: false))
        {
            await Cluster.DelayAsync(Referee.Draw(0, 25));
            await Fleet.RestartAsync(victim);
            await Cluster.DelayAsync(Referee.Draw(0, 5));
        }

        await enough;
    }
}

/// <summary>A machine crashes, and returns while the name of the seed nodes lists none. Its address does not
/// prove that it belongs to the cluster, so it has to merge once the name lists the instances again.</summary>
internal sealed class ReturnWithoutSeeds(Shop shop) : Incident(shop)
{
    public override bool CanStart => base.CanStart && Shop.Settings.Seeds == SeedChoice.ReadyName;

    public override int Weight => 7;

    public override bool IsOperation => true;

    public override async Task RunAsync()
    {
        TestHost victim = DrawVictims()[0];
        Fleet.IsNameEmpty = true;
        Fleet.TryKill(victim, isSilent: true);
        await Cluster.DelayAsync(Referee.Draw(30, 90));
        await Fleet.RestartAsync(victim);
        Fleet.IsNameEmpty = false;
        if (IsAlone)
        {
            await Cluster.UntilAsync(() => victim.Node.All.View.Members.Count == Fleet.Instances.Count, TimeSpan.FromMinutes(1));
        }
    }
}

internal sealed class Pause(Shop shop) : Incident(shop)
{
    public override Task RunAsync()
    {
        TestHost victim = DrawVictims()[0];
        TimeSpan duration = Referee.Draw(0.1, Referee.Choose([3, 15, 90]));
        Ward.Excuse(Excuses.Late | Excuses.Silent | Excuses.Fault, duration, victim);
        Referee.OnPaused(victim.Name, duration);
        Cluster.Pause(victim, duration);
        return Cluster.DelayAsync(duration);
    }
}

/// <summary>One or two instances have a <see cref="Sickness"/> of any degree.</summary>
internal sealed class Slowness(Shop shop) : Incident(shop)
{
    public override async Task RunAsync()
    {
        TimeSpan duration = TimeSpan.FromSeconds(Referee.DrawLogarithmic(4, 60));
        int count = Fleet.Instances.Count > 2 && Referee.Random.Next(3) == 0 ? 2 : 1;
        await Task.WhenAll(DrawVictims().Take(count).Select(victim => InfectAsync(victim, duration)));
    }

    private async Task InfectAsync(TestHost victim, TimeSpan duration)
    {
        Sickness sickness = Sickness.Draw(Referee);
        if (sickness.Kind == SicknessKind.Starvation)
        {
            // The delay must pass a few times, or the starved instance never acts on what it has missed.
            duration = TimeSpan.FromSeconds(Math.Max(duration.TotalSeconds, 3 * sickness.Degree));
        }

        Patient patient = new(Cluster, victim, sickness);
        Ward.Excuse(sickness.Excuses, duration, victim);
        Referee.OnPaused(victim.Name, duration + sickness.LongestDelay);
        Ward.Sicknesses[victim.Node.Id] = sickness;
        patient.Infect();
        await LastAsync(victim, duration);
        patient.Cure();
    }
}

internal sealed class WrongClock(Shop shop) : Incident(shop)
{
    public override async Task RunAsync()
    {
        TestHost victim = DrawVictims()[0];
        TimeSpan duration = Referee.Draw(5, 60);
        Ward.Excuse(Excuses.WrongClocks, duration);
        victim.ClockOffset = Referee.Draw(-7200, 7200);
        await Cluster.DelayAsync(duration);
        victim.ClockOffset = TimeSpan.Zero;
    }
}

/// <summary>One instance or all cannot reach the database.</summary>
internal sealed class DatabaseOutage(Shop shop) : Incident(shop)
{
    public override Task RunAsync()
    {
        TestHost[] victims = DrawVictims();
        return Referee.Random.Next(2) == 0
            ? HideDatabaseAsync(victims[..1], AwaitProgressAsync($"{victims[0]} has no database"))
            : HideDatabaseAsync(victims, Cluster.DelayAsync(Referee.Draw(5, 60)));
    }
}
