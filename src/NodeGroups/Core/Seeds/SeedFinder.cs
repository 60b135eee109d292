using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Finds seed nodes while a node runs: queries the sources, and resolves names, as one can stand for many
/// nodes.</summary>
/// <param name="options">The node's options.</param>
/// <param name="resolver">Resolves names; null if the transport has names of its own.</param>
/// <param name="logger">The node's log.</param>
internal sealed class SeedFinder(NodeOptions options, HostResolver? resolver, ILogger logger)
{
    /// <summary>The name of its loops in the log.</summary>
    public const string Work = "finding seed nodes";

    /// <summary>The pause between two searches while the node joins.</summary>
    private static readonly TimeSpan s_joiningPause = TimeSpan.FromSeconds(1);

    /// <summary>The time after which the node gets the same addresses again. It no longer contacts those that led to
    /// itself, but behind a load balancer they may lead to others later.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromMinutes(1);

    private readonly SeedQuery[] _queries =
        [.. options.SeedSources.Select(source => new SeedQuery(source, options.TimeProvider, logger))];
    private readonly Lock _lock = new();
    private readonly Dictionary<NodeAddress, NodeAddress[]> _resolved = [];
    private NodeAddress[] _seeds = [.. options.Seeds.Distinct()];
    private long? _reported;

    /// <summary>Gets the addresses of all seed nodes.</summary>
    public IReadOnlyList<NodeAddress> Seeds => Volatile.Read(ref _seeds);

    /// <summary>Gets why sources found nothing.</summary>
    public IEnumerable<string> Problems => _queries.Select(static query => query.Problem).OfType<string>();

    /// <summary>Gets whether the seed nodes can change.</summary>
    public bool IsNeeded => _queries.Length > 0 || options.Seeds.Any(CanBeMany);

    /// <summary>Searches until the node stops. Never throws.</summary>
    /// <param name="isMember">Returns whether an address is that of a present member.</param>
    /// <param name="hasJoined">Returns whether the node has joined.</param>
    /// <param name="report">Receives the seed nodes when they have changed.</param>
    /// <param name="stopped">Is cancelled when the node stops.</param>
    public async Task RunAsync(
        Func<NodeAddress, bool> isMember,
        Func<bool> hasJoined,
        Action<IReadOnlyList<NodeAddress>> report,
        CancellationToken stopped)
    {
        List<SeedQuery?> searches = [.. _queries];
        if (options.Seeds.Any(CanBeMany))
        {
            searches.Add(null);
        }

        LoopGuard loops = NodeTime.Of(options.TimeProvider).Loops;
        await Task.WhenAll(searches.Select(query => loops.RunAsync(Work, () => RepeatAsync(query), stopped)))
            .ConfigureAwait(false);

        async Task RepeatAsync(SeedQuery? query)
        {
            while (true)
            {
                if (query is not null)
                {
                    await query.RunAsync(stopped).ConfigureAwait(false);
                    Report(report);
                }

                IReadOnlyList<NodeAddress> found = query?.Found ?? [.. options.Seeds];
                await Task.WhenAll(found.Where(CanBeMany).Select(seed => ResolveAsync(seed, isMember(seed), stopped)))
                    .ConfigureAwait(false);
                Report(report);
                await Task.Delay(
                    hasJoined() ? options.Membership.RejoinInterval : s_joiningPause, options.TimeProvider, stopped)
                    .ConfigureAwait(false);
            }
        }
    }

    private bool CanBeMany(NodeAddress seed) =>
        resolver is not null && seed.Host != "localhost" && HostResolver.Read(seed.Host) is null;

    /// <summary>Replaces a name by its addresses if it has several. Any other name stays, as members may advertise
    /// it.</summary>
    private async Task ResolveAsync(NodeAddress seed, bool isMember, CancellationToken stopped)
    {
        IPAddress[] found = [];
        try
        {
            found = isMember ? found : await resolver!
                .FindAsync(seed.Host, options.Transport.DialTimeout, stopped).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            // The transport dials the name, and reports why that fails.
        }

        bool isMany = found.Length > 1 && !Array.Exists(found, static ip => ip.IsIPv6LinkLocal);
        lock (_lock)
        {
            _resolved[seed] =
                isMany ? [.. found.Select(ip => new NodeAddress(ip.ToString(), seed.Port))] : [seed];
        }
    }

    private void Report(Action<IReadOnlyList<NodeAddress>> report)
    {
        lock (_lock)
        {
            HashSet<NodeAddress> given = [.. options.Seeds, .. _queries.SelectMany(static query => query.Found)];
            foreach (NodeAddress gone in _resolved.Keys.Where(name => !given.Contains(name)).ToArray())
            {
                _resolved.Remove(gone);
            }

            NodeAddress[] seeds =
                [.. given.SelectMany(seed => _resolved.GetValueOrDefault(seed) ?? [seed]).Distinct()];
            if (!seeds.ToHashSet().SetEquals(_seeds)
                || (_reported is { } last && options.TimeProvider.GetElapsedTime(last) >= s_memory))
            {
                _reported = options.TimeProvider.GetTimestamp();
                Volatile.Write(ref _seeds, seeds);
                report(seeds);
            }
        }
    }
}
