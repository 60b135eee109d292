using static NodeGroups.Trials.HealthyStarts;
using static NodeGroups.Trials.StartSite;

namespace NodeGroups.Trials;

/// <summary>Mistakes and accidents, which must neither expose nor split a cluster, nor let a node into it.</summary>
internal static class RefusedStarts
{
    private static readonly TimeSpan s_joinTimeout = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan s_rejoinInterval = TimeSpan.FromSeconds(2);

    /// <summary>The time in which a running node notices a split, with the default <c>RejoinInterval</c>.</summary>
    private static readonly TimeSpan s_splitTimeout = TimeSpan.FromSeconds(35);

    private static readonly string s_key = ClusterSecurity.CreateKey();

    private static readonly Mistake[] s_mistakes =
    [
        new("other-key", "key", Listen: null, static first => first with { Key = ClusterSecurity.CreateKey() }),
        new("loopback", "loopback", Listen: null, static first => first with { Container = 1 }),
        new("loopback-fixed-port", "loopback", FixedAddress, static first => first with { Container = 1 }),
    ];

    public static StartCase[] All { get; } =
    [
        new("exposed", ExposeAsync),
        .. s_mistakes.Select(static one => new StartCase($"split-{one.Name}", site => SplitAsync(site, one))),
        .. s_mistakes.Select(static one =>
            new StartCase($"split-release-{one.Name}", site => SplitReleaseAsync(site, one))),
        .. from hasFolder in (bool[])[false, true]
           from key in (string?[])[s_key, null]
           from isLater in (bool[])[false, true]
           let seeds = hasFolder ? "folder" : "seeds"
           let security = key is null ? "no-key" : "same-key"
           let time = isLater ? "later" : "at-once"
           let name = $"reuse-{seeds}-{security}-{time}"
           select new StartCase(name, site => ReusePortAsync(site, hasFolder, key, isLater)),
    ];

    private static Task ExposeAsync(StartSite site) =>
        RequireFailureAsync(site, site.Launch(site.Plain with { Listen = "0.0.0.0:7400" }), "has no cluster key");

    /// <summary>The folder proves that the first instance runs, so the second instance must not start.</summary>
    private static async Task SplitAsync(StartSite site, Mistake mistake)
    {
        JobInstance first = await StartWorkerAsync(site, site.WithFolder, mistake);
        JobInstance second = await TryStartAsync(site, mistake.Apply(first.Settings));
        Require(second.ReadyAt is null, $"{second} has become ready.");
        await RequireFailureAsync(site, second, $"{nameof(JoinFailedException)}: ", mistake.Cause);
        Require(!second.HasEverWorked, $"{second} has started the job.");
        await RequireUndisturbedAsync(site, first);
    }

    /// <summary>A node of the release holds no file lock, so only its next write proves that it runs. That write
    /// can also come during the startup of the second instance, which then fails.</summary>
    private static async Task SplitReleaseAsync(StartSite site, Mistake mistake)
    {
        string current = site.Plain.Program;
        JobInstance first = await StartWorkerAsync(site, site.WithFolder with { Program = site.Release }, mistake);
        JobInstance second = await TryStartAsync(site, mistake.Apply(first.Settings with { Program = current }));
        await RequireFailureAsync(site, second, mistake.Cause);
        await RequireUndisturbedAsync(site, first);
    }

    /// <summary>An unrelated node without seeds takes the port of a killed member, which was not a seed node.</summary>
    private static async Task ReusePortAsync(StartSite site, bool hasFolder, string? key, bool isLater)
    {
        const string ReusedAddress = "127.0.0.1:7401";
        InstanceSettings member = hasFolder ? site.WithFolder : site.Plain with { Seeds = FixedAddress };
        member = member with { Key = key, RejoinInterval = s_rejoinInterval };
        InstanceSettings unrelated = member with { Listen = ReusedAddress, Seeds = null, SeedsFolder = null };
        await site.FormAsync(Fixed(member), member, member with { Listen = ReusedAddress });
        JobInstance victim = site.Members[^1];
        await site.EndAsync(isKill: true, victim);
        if (isLater)
        {
            await site.WaitUntilAsync($"{victim} is declared dead", () => !site.Members.Any(one => one.Lists(victim)));
        }

        JobInstance outsider = await site.StartOutsiderAsync(unrelated);
        await ObserveOutsiderAsync("before a new instance joined");
        await site.JoinAsync(member);
        await ObserveOutsiderAsync("after a new instance joined");

        async Task ObserveOutsiderAsync(string when)
        {
            await site.DelayAsync(3 * s_rejoinInterval);
            Require(!site.Members.Any(one => one.HasEverListed(outsider)), $"The cluster listed {outsider} {when}.");
            Require(outsider.HasAlwaysBeenAlone, $"{outsider} listed other members {when}.");
        }
    }

    private static async Task<JobInstance> StartWorkerAsync(StartSite site, InstanceSettings settings, Mistake mistake)
    {
        await site.JoinAsync(settings with { Key = s_key, Listen = mistake.Listen });
        JobInstance worker = site.Members[0];
        await site.WaitUntilAsync($"{worker} runs the job", () => worker.IsWorking);
        return worker;
    }

    /// <summary>Starts an instance with a short <c>JoinTimeout</c>, and waits until it is ready or has ended.</summary>
    private static async Task<JobInstance> TryStartAsync(StartSite site, InstanceSettings settings)
    {
        JobInstance one = site.Launch(settings with { JoinTimeout = s_joinTimeout });
        await site.WaitUntilAsync($"{one} is ready or ends", () => one.Process.HasCrashed || one.ReadyAt is not null);
        return one;
    }

    private static async Task RequireFailureAsync(StartSite site, JobInstance instance, params string[] words)
    {
        await site.WaitUntilAsync($"{instance} ends", () => instance.Process.HasCrashed, s_splitTimeout);
        Require(await site.ReadExitCodeAsync(instance) != 0, $"{instance} has ended with exit code 0.");
        string error = instance.Error ?? "It printed no error.";
        foreach (string word in words)
        {
            Require(error.Contains(word, StringComparison.Ordinal), $"The error of {instance} lacks '{word}'. {error}");
        }
    }

    private static async Task RequireUndisturbedAsync(StartSite site, JobInstance worker)
    {
        await site.DelayAsync(s_rejoinInterval);
        Require(!worker.HasEverRested, $"{worker} has stopped its job.");
    }

    /// <summary>A setting with which a second instance cannot join the first.</summary>
    /// <param name="Name">The end of the case's name.</param>
    /// <param name="Cause">The word that the error must contain.</param>
    /// <param name="Listen">The address of both instances; null for the default.</param>
    /// <param name="Apply">Derives the settings of the second instance from those of the first.</param>
    private sealed record Mistake(
        string Name, string Cause, string? Listen, Func<InstanceSettings, InstanceSettings> Apply);
}
