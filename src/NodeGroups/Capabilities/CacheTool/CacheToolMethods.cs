using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>The RPC methods by which tools, such as the CLI, show and clear a distributed cache. Every node serves
/// <see cref="Survey"/> and <see cref="Clear"/>, even without a cache. The cache instances of
/// <c>NodeGroups.AspNetCore</c> serve the other methods.</summary>
internal static class CacheToolMethods
{
    public static RpcMethod<CacheQuery, CacheSurvey> Survey { get; } = RpcMethod.Create(
        "nodegroups.cache.survey", static () => CacheToolJson.Default.CacheQuery, static () => CacheToolJson.Default.CacheSurvey);

    public static RpcMethod<CacheClearing, CacheSurvey> Clear { get; } = RpcMethod.Create(
        "nodegroups.cache.clear", static () => CacheToolJson.Default.CacheClearing, static () => CacheToolJson.Default.CacheSurvey);

    public static RpcMethod<Nothing, CacheSize> Describe(string cache) => RpcMethod.Create(
        CacheNames.Describe(cache), static () => NothingJson.Default.Nothing, static () => CacheToolJson.Default.CacheSize);

    public static RpcMethod<RemovalRequest, RemovedEntries> Remove(string cache) => RpcMethod.Create(
        CacheNames.Remove(cache), static () => CacheToolJson.Default.RemovalRequest, static () => CacheToolJson.Default.RemovedEntries);

    public static void Register(NodeContext context)
    {
        HandlerTable handlers = context.Dispatcher.Handlers;
        LibraryHandlers.Add(
            handlers,
            Survey,
            (query, _, cancellationToken) => new CacheSurveyor(context, query.Name).SurveyAsync(cancellationToken),
            context.MembersAndTools);
        LibraryHandlers.Add(
            handlers,
            Clear,
            (clearing, _, cancellationToken) => new CacheSurveyor(context, clearing.Name).ClearAsync(clearing.Prefix, cancellationToken),
            context.MembersAndTools);
    }
}
