using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>The built-in RPC methods by which nodes replicate a group's list of services and schedules (its
/// ledger).</summary>
/// <remarks><see cref="Change"/> must be authorized by the application. A member's <see cref="Merge"/> need not be,
/// because an entry that one member has accepted must reach all members, or their ledgers would never agree.</remarks>
internal static class LedgerMethods
{
    /// <summary>Applies one change. A request without an entry only checks whether the application allows
    /// changes.</summary>
    public static RpcMethod<LedgerChange, LedgerReply> Change { get; } =
        RpcMethod.Create(
            "nodegroups.ledger.change",
            static () => LedgerJson.Escaping.LedgerChange,
            static () => LedgerJson.Escaping.LedgerReply);

    public static RpcMethod<LedgerChange, Nothing> Merge { get; } =
        RpcMethod.Create(
            "nodegroups.ledger.merge",
            static () => LedgerJson.Escaping.LedgerChange,
            static () => NothingJson.Default.Nothing);

    public static RpcMethod<LedgerRequest, LedgerDifference> Compare { get; } =
        RpcMethod.Create(
            "nodegroups.ledger.compare",
            static () => LedgerJson.Escaping.LedgerRequest,
            static () => LedgerJson.Escaping.LedgerDifference);

    public static RpcMethod<LedgerSummary, bool> IsSame { get; } =
        new("nodegroups.ledger.is-same", LedgerSummaryFormat.Instance, FlagFormat.Instance);

    public static void Register(NodeContext context, LedgerKeeper ledgers)
    {
        HandlerTable handlers = context.Dispatcher.Handlers;
        LibraryHandlers.Add(handlers, Compare, request => ReplyToComparison(context, ledgers, request));
        LibraryHandlers.Add(handlers, IsSame, theirs =>
            ledgers.Get(theirs.Group).Summarize() == theirs && !ledgers.IsCatchingUp(theirs.Group));
        LibraryHandlers.Add(handlers, Change, ChangeAsync, context.Permission);
        LibraryHandlers.Add(handlers, Merge, MergeAsync, isGossiped: true);

        async ValueTask<LedgerReply> ChangeAsync(LedgerChange change, CallContext call, CancellationToken token) =>
            change.Entries switch
            {
                [] => new LedgerReply(IsStale: false, HasChanged: false, Version: 0),
                [var entry] =>
                    await ledgers.Get(change.Group).ApplyAsync(entry, WaitingFor(change)).ConfigureAwait(false),
                _ => throw new CallRefusedException(
                    CallResult.BadArgument, "The request must contain at most one change."),
            };

        async ValueTask<Nothing> MergeAsync(LedgerChange change, CallContext call, CancellationToken token)
        {
            Require(change.Entries);
            SharedGroup shared = ledgers.Get(change.Group);
            DemandRightToMerge(context, change.Group, call);
            await shared.MergeAsync([.. change.Entries.Where(entry => !call.IsGossip || entry.Schedule is null)]).ConfigureAwait(false);
            if (call.IsGossip)
            {
                await ledgers.FetchSchedulesAsync(shared, change.Entries, call.Caller).WaitAsync(token).ConfigureAwait(false);
            }

            return default;
        }
    }

    /// <summary>Prevents a caller from bypassing the permission for a change by sending the entry as a merge.</summary>
    private static void DemandRightToMerge(NodeContext context, GroupName group, in CallContext call)
    {
        if (call.Caller == context.Id || context.Groups.Find(group)?.View.Contains(call.Caller) == true)
        {
            return;
        }

        if (!call.IsGossip)
        {
            throw CallRefusedException.CallerOutOfView(
                $"Only members of the group '{group}' may forward its services and schedules.");
        }

        // The writer of a change gossips it, and need not be a member. So it needs the same permission as for the
        // change.
        context.Permission.Demand(call);
    }

    private static LedgerDifference ReplyToComparison(
        NodeContext context, LedgerKeeper ledgers, LedgerRequest request)
    {
        Require(request.Known);
        List<string> wanted = [];
        List<LedgerEntry> newer = LedgerComparer.TakeBatch(
            ledgers.Get(request.Group).Read((ledger, now) => ledger.Compare(request.Known, now, out wanted)),
            context.Runtime.PayloadLimit,
            out bool hasMore);
        GroupOptions options =
            context.Groups.Find(request.Group)?.Options ?? context.Options.GroupDefaults;
        return new LedgerDifference(newer, hasMore, wanted, GroupOptionsData.From(options))
        {
            IsCatchingUp = ledgers.IsCatchingUp(request.Group),
        };
    }

    private static IReadOnlyList<string> WaitingFor(LedgerChange change) =>
        [.. (change.Waiting ?? []).OfType<string>().Take(ServiceWaitGraph.ChainLimit)];

    private static void Require<T>(IReadOnlyList<T?>? list)
        where T : class
    {
        if (list is null || list.Contains(null))
        {
            throw new CallRefusedException(
                CallResult.BadArgument,
                "A list in the request is missing or contains null.");
        }
    }
}
