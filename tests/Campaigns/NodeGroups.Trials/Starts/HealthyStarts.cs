using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>Ordinary restarts, which no check at startup may refuse or delay.</summary>
internal static class HealthyStarts
{
    public const string FixedAddress = "127.0.0.1:7400";

    private static readonly string s_oldKey = ClusterSecurity.CreateKey();
    private static readonly string s_newKey = ClusterSecurity.CreateKey();

    public static StartCase[] All { get; } =
    [
        new("kill-free-port", static site => KillAsync(site, site.WithFolder, members: 1, victims: 1)),
        new("kill-fixed-port", static site => KillAsync(site, Fixed(site.WithFolder), members: 1, victims: 1)),
        new("kill-one-of-three", static site => KillAsync(site, site.WithFolder, members: 3, victims: 1)),
        new("kill-all-three", static site => KillAsync(site, site.WithFolder, members: 3, victims: 3)),
        new("kill-new-container", static site => ReplaceContainerAsync(site, site.WithFolder)),
        new("kill-new-container-fixed-port", static site => ReplaceContainerAsync(site, Fixed(site.WithFolder))),
        new("kill-release-new-container", static site =>
            ReplaceContainerAsync(site, site.WithFolder with { Program = site.Release })),
        new("stale-web-server", static site =>
            TakePortAsync(site, site.Plain with { WebServer = $"http://{FixedAddress}" })),
        new("stale-other-cluster", static site =>
            TakePortAsync(site, site.Plain with { Key = s_oldKey, ClusterId = "other" })),
        new("stale-other-key", static site => TakePortAsync(site, site.Plain with { Key = s_newKey })),
        new("key-replaced-stopped", static site => ReplaceKeyAsync(site, isKill: false)),
        new("key-replaced-killed", static site => ReplaceKeyAsync(site, isKill: true)),
        new("key-rotated", RotateKeyAsync),
        new("key-introduced", IntroduceKeyAsync),
        new("seed-stopped-by-address", static site => RestartSeedAsync(site, FixedAddress, isKill: false)),
        new("seed-killed-by-address", static site => RestartSeedAsync(site, FixedAddress, isKill: true)),
        new("seed-stopped-by-name", static site => RestartSeedAsync(site, "localhost:7400", isKill: false)),
        new("seed-killed-by-name", static site => RestartSeedAsync(site, "localhost:7400", isKill: true)),
        new("upgrade-seeds", static site =>
            UpgradeAsync(site, site.Plain with { Seeds = $"{AddressOf(0)},{AddressOf(1)}" })),
        new("upgrade-folder", static site => UpgradeAsync(site, site.WithFolder)),
    ];

    public static InstanceSettings Fixed(InstanceSettings settings) => settings with { Listen = FixedAddress };

    private static string AddressOf(int container) => $"{HostNetwork.AddressOf(container)}:7400";

    /// <summary>Returns the settings of two containers that listen on their own addresses.</summary>
    private static InstanceSettings[] InTwoContainers(InstanceSettings settings) =>
        [settings with { Listen = AddressOf(0) }, settings with { Container = 1, Listen = AddressOf(1) }];

    private static async Task KillAsync(StartSite site, InstanceSettings settings, int members, int victims)
    {
        await site.FormAsync([.. Enumerable.Repeat(settings, members)]);
        await site.EndAsync(isKill: true, [.. site.Members.Take(victims)]);
        await site.RestartAsync([.. Enumerable.Repeat(settings, victims)]);
    }

    private static async Task ReplaceContainerAsync(StartSite site, InstanceSettings settings)
    {
        await site.FormAsync(settings);
        await site.EndAsync(isKill: true, site.Members[0]);
        await site.RestartAsync(settings with { Container = 1, Program = site.Plain.Program });
    }

    /// <summary>An unrelated program takes the port in the file of a killed member.</summary>
    private static async Task TakePortAsync(StartSite site, InstanceSettings unrelated)
    {
        InstanceSettings settings = site.WithFolder with { Key = s_oldKey };
        await site.FormAsync(Fixed(settings));
        await site.EndAsync(isKill: true, site.Members[0]);
        await site.StartOutsiderAsync(Fixed(unrelated));
        await site.RestartAsync(settings);
    }

    /// <summary>One member returns to its port, and the other takes a free port.</summary>
    private static async Task ReplaceKeyAsync(StartSite site, bool isKill)
    {
        InstanceSettings before = site.WithFolder with { Key = s_oldKey };
        InstanceSettings after = site.WithFolder with { Key = s_newKey };
        await site.FormAsync(Fixed(before), before);
        await site.EndAsync(isKill, [.. site.Members]);
        await site.RestartAsync(after);
        await site.RestartAsync(Fixed(after));
    }

    private static async Task RotateKeyAsync(StartSite site)
    {
        await site.FormAsync(InTwoContainers(site.WithFolder with { Key = s_oldKey }));
        await site.RollAsync(static settings => settings with { Key = $"{s_oldKey}\n{s_newKey}" });
        await site.RollAsync(static settings => settings with { Key = $"{s_newKey}\n{s_oldKey}" });
        await site.RollAsync(static settings => settings with { Key = s_newKey });
    }

    private static async Task IntroduceKeyAsync(StartSite site)
    {
        await site.FormAsync(InTwoContainers(site.WithFolder with { AllowsInsecurePeers = true }));
        await site.RollAsync(static settings => settings with { Key = s_newKey });
        await site.RollAsync(static settings => settings with { AllowsInsecurePeers = false });
    }

    /// <summary>The only seed node has no seeds itself, so the other members have to find it.</summary>
    private static async Task RestartSeedAsync(StartSite site, string seed, bool isKill)
    {
        InstanceSettings other = site.Plain with { Seeds = seed };
        await site.FormAsync(Fixed(site.Plain), other, other);
        await site.EndAsync(isKill, site.Members[0]);
        await site.RestartAsync(Fixed(site.Plain));
    }

    /// <summary>Upgrades a cluster of the newest release, and rolls it back. It then upgrades one member again, so that
    /// the cluster ends with both versions.</summary>
    private static async Task UpgradeAsync(StartSite site, InstanceSettings settings)
    {
        // Alone, the first seed node would wait five seconds for the second.
        await site.JoinAsync(InTwoContainers(Released(settings with { Key = s_oldKey })));
        await site.RollAsync(Upgraded);
        await site.RollAsync(Released);
        JobInstance first = site.Members[0];
        await site.EndAsync(isKill: false, first);
        await site.RestartAsync(Upgraded(first.Settings));

        InstanceSettings Released(InstanceSettings one) => one with { Program = site.Release };

        InstanceSettings Upgraded(InstanceSettings one) => one with { Program = settings.Program };
    }
}
