using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Keeps a running node's list of seed nodes up to date. It periodically queries the seed sources, and
/// resolves DNS names, because one name can stand for many nodes.</summary>
/// <param name="options">The node's options.</param>
/// <param name="resolver">Resolves host names; null if the transport does not use DNS.</param>
/// <param name="logger">The node's log.</param>
/// <param name="isMember">Returns whether an address is that of a present member.</param>
/// <param name="post">Posts the results to the protocol's state machine.</param>
internal sealed class SeedFinder(
    NodeOptions options,
    HostResolver? resolver,
    ILogger logger,
    Func<NodeAddress, bool> isMember,
    Action<NodeCommand> post)
{
    /// <summary>The name of its loops in the log.</summary>
    public const string LoopName = "finding seed nodes";

    /// <summary>The interval between searches while the node joins.</summary>
    private static readonly TimeSpan s_joiningInterval = TimeSpan.FromSeconds(1);

    /// <summary>The interval after which unchanged addresses are posted again. The node stops contacting an address
    /// that led to itself, but a load balancer's address may lead to another node later.</summary>
    private static readonly TimeSpan s_repostInterval = TimeSpan.FromMinutes(1);

    private readonly SeedQuery[] _queries =
        [.. options.SeedSources.Select(source => new SeedQuery(source, options.TimeProvider, logger))];
    private readonly SeedFolderEntry? _folder = options.SeedSources.OfType<SeedFolderEntry>().LastOrDefault();
    private readonly Lock _lock = new();
    private readonly Dictionary<NodeAddress, Resolution> _resolved = [];
    private NodeAddress[] _seeds = [.. options.Seeds.Distinct()];
    private long? _reported;
    private ReportSeedLookUp? _lookUp;

    /// <summary>Gets the addresses of all seed nodes.</summary>
    public IReadOnlyList<NodeAddress> Seeds => Volatile.Read(ref _seeds);

    /// <summary>Gets why sources found nothing.</summary>
    public IEnumerable<string> Problems => _queries.Select(static query => query.Problem).OfType<string>();

    /// <summary>Gets whether the seed nodes can change.</summary>
    public bool IsNeeded => _queries.Length > 0 || options.Seeds.Any(CanBeMany);

    /// <summary>Gets the searches, which run concurrently: one for each source, and null for the configured
    /// names.</summary>
    private SeedQuery?[] Searches => options.Seeds.Any(CanBeMany) ? [.. _queries, null] : [.. _queries];

    /// <summary>Searches until the node stops. Never throws.</summary>
    /// <param name="hasJoined">Returns whether the node has joined.</param>
    /// <param name="stopped">Is cancelled when the node stops.</param>
    public async Task RunAsync(Func<bool> hasJoined, CancellationToken stopped)
    {
        LoopGuard loops = NodeTime.Of(options.TimeProvider).Loops;
        await Task.WhenAll(Searches.Select(query => loops.RunAsync(LoopName, () => RepeatAsync(query), stopped)))
            .ConfigureAwait(false);

        async Task RepeatAsync(SeedQuery? query)
        {
            while (true)
            {
                await SearchAsync(query, stopped).ConfigureAwait(false);
                await Task.Delay(
                    hasJoined() ? options.Membership.RejoinInterval : s_joiningInterval, options.TimeProvider, stopped)
                    .ConfigureAwait(false);
            }
        }
    }

    /// <summary>Queries all sources and names now.</summary>
    /// <returns>A task for each search, after which <see cref="Seeds"/> has its result.</returns>
    public Task[] SearchAgain(CancellationToken stopped) => [.. Searches.Select(query => SearchAsync(query, stopped))];

    /// <summary>Combines the latest results of all names and sources, for a <see cref="ReportSeedLookUp"/>.</summary>
    public (bool IsComplete, NodeAddress[] Listed) SumUp()
    {
        lock (_lock)
        {
            NodeAddress[]?[] answers =
            [
                .. options.Seeds.Where(CanBeMany).Select(FindListed),
                .. _queries.SelectMany(query => query.Listed?.Select(FindListed) ?? [null]),
            ];
            return (!answers.Contains(null), [.. answers.SelectMany(static answer => answer ?? [])]);
        }

        NodeAddress[]? FindListed(NodeAddress seed) =>
            CanBeMany(seed) ? _resolved.GetValueOrDefault(seed)?.Listed : [seed];
    }

    private async Task SearchAsync(SeedQuery? query, CancellationToken stopped)
    {
        if (query is not null)
        {
            await query.RunAsync(stopped).ConfigureAwait(false);
            Report();
        }

        IReadOnlyList<NodeAddress> found = query?.Found ?? [.. options.Seeds];
        await Task.WhenAll(found.Where(CanBeMany).Select(seed => ResolveAsync(seed, stopped))).ConfigureAwait(false);
        Report();
    }

    private bool CanBeMany(NodeAddress seed) =>
        resolver is not null && seed.Host != "localhost" && HostResolver.ParseAddress(seed.Host) is null;

    /// <summary>Replaces a name with its IP addresses if it has several. Any other name is kept, because a member may
    /// advertise it.</summary>
    private async Task ResolveAsync(NodeAddress seed, CancellationToken stopped)
    {
        Resolution resolution;
        try
        {
            IPAddress[] found = isMember(seed) ? [] : await resolver!
                .FindAsync(seed.Host, options.Transport.DialTimeout, stopped).ConfigureAwait(false);
            bool isMany = found.Length > 1 && !Array.Exists(found, static ip => ip.IsIPv6LinkLocal);
            NodeAddress[] seeds = isMany ? [.. found.Select(ip => new NodeAddress(ip.ToString(), seed.Port))] : [seed];
            resolution = new Resolution(seeds, Listed: seeds);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            // The transport dials the name, and reports why that fails.
            resolution = new Resolution([seed], Listed: HostResolver.IsHostNotFound(exception) ? [] : null);
        }

        lock (_lock)
        {
            _resolved[seed] = resolution;
        }
    }

    private void Report()
    {
        lock (_lock)
        {
            HashSet<NodeAddress> given = [.. options.Seeds, .. _queries.SelectMany(static query => query.Found)];
            foreach (NodeAddress gone in _resolved.Keys.Where(name => !given.Contains(name)).ToArray())
            {
                _resolved.Remove(gone);
            }

            (bool isComplete, NodeAddress[] listed) = SumUp();
            RegisteredSeed[] registered = [.. _folder?.Listed.Select(static node => node.Seed) ?? []];
            if (isComplete != _lookUp?.IsComplete || !listed.ToHashSet().SetEquals(_lookUp.Listed)
                || !registered.ToHashSet().SetEquals(_lookUp.Registered))
            {
                ReportSeedLookUp lookUp = new(isComplete, listed) { Registered = registered };
                post(lookUp);
                _lookUp = lookUp;
            }

            NodeAddress[] seeds =
                [.. given.SelectMany(seed => _resolved.GetValueOrDefault(seed)?.Seeds ?? [seed]).Distinct()];
            if (!seeds.ToHashSet().SetEquals(_seeds)
                || (_reported is { } last && options.TimeProvider.GetElapsedTime(last) >= s_repostInterval))
            {
                _reported = options.TimeProvider.GetTimestamp();
                Volatile.Write(ref _seeds, seeds);
                post(new SetSeeds(seeds));
            }
        }
    }

    /// <summary>The result of resolving a seed node's host name.</summary>
    /// <param name="Seeds">The addresses to contact for a name.</param>
    /// <param name="Listed">The addresses that DNS has confirmed; null if the lookup failed.</param>
    private sealed record Resolution(NodeAddress[] Seeds, NodeAddress[]? Listed);
}
