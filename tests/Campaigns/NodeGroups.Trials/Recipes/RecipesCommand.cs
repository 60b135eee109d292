using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>recipes</c>: whether the recipes "Feature flags" and "Workers by key" do their job as
/// real processes, whatever happens to them.</summary>
internal static class RecipesCommand
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    private static readonly Option<string> s_from = Declare.Text(
        "--from", "Begin with an upgrade from this nodegroups-upgradenode.dll, which eng/build-released.sh builds.");

    private static readonly Option<int?> s_cut =
        Declare.OptionalNumber("--cut", "End by cutting one instance off for so many seconds.", 30, 3600);

    public static Experiment Command { get; } = new(
        "recipes",
        "Checks the recipes for feature flags and workers through an upgrade, crashes and a cut.",
        [s_from, s_cut],
        RunAsync)
    {
        Details = """
            It starts three processes each of samples/FeatureFlags and samples/WorkersByKey. With --from, they replace
            released nodes one by one. One instance is then stopped, killed and frozen, and returns each time. At last
            all are killed and started again. Each step prints a line with its times. This needs Linux or macOS.

            The exit code is 1 if an instance does not follow a flag or lacks it at its first request, or if a mailbox
            does not reach its owner. It is also 1 if a mailbox has two readers, except after a freeze or in a cut. In
            a cut, a mailbox may have two readers, or none, for 20 seconds.

            For --cut, new instances start in network namespaces, which the trial creates and removes. This needs
            Linux, iproute2 and root.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string? released = arguments.GetValue(s_from);
        TimeSpan cut = TimeSpan.FromSeconds(arguments.GetValue(s_cut) ?? 0);
        if (released is not null && !File.Exists(released))
        {
            throw new UsageException($"{s_from.Name}: there is no file {released}.");
        }

        if (OperatingSystem.IsWindows())
        {
            throw new UsageException("This trial needs the signals of Linux or macOS.");
        }

        using EarlyEnd over = new(s_limit + cut);

        // The hosts are created first, so that missing rights show at once.
        using HostNetwork? network = cut > TimeSpan.Zero ? HostNetwork.Create(RecipePair.Hosts) : null;
        await using (RecipePair local = new(network: null, output, error, over.Token))
        {
            bool hasPassed = await local.CheckAsync(async run =>
            {
                await run.StartAsync(released);
                await run.DisturbAsync();
            });
            if (!hasPassed || network is null)
            {
                return hasPassed ? 0 : 1;
            }
        }

        // Released nodes listen on loopback only, so the cut has clusters of its own.
        await using RecipePair apart = new(network, output, error, over.Token);
        if (!await apart.CheckAsync(run => run.StartAsync(released: null))
            || !await apart.CheckAsync(run => run.CutAsync(cut)))
        {
            return 1;
        }

        network.Open();
        return await apart.CheckAsync(run => run.RecoverAsync()) ? 0 : 1;
    }
}
