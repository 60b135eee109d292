using System.Numerics;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Supplies the strategy <c>auto</c> with the current network conditions, and counts and reports the routes
/// that it chooses.</summary>
/// <remarks>Creating a plan is cheap, because its predictions are computed only when they are read.</remarks>
internal sealed class RouteReporter(
    GroupPeers peers, GossipSettings settings, GossipDelays delays, NodeCounters counters, IEffects effects)
{
    private GossipConditions _conditions = GossipConditions.Default;
    private GossipPlan? _plan;

    /// <summary>Gets the present conditions: the same instance while little has changed.</summary>
    public GossipConditions ConditionsFor(GroupGossipOptions options)
    {
        if (_conditions.Loss != counters.MessageLoss || _conditions.Reliability != options.RequiredReliability
            || !IsNear(_conditions.Latency ?? default, counters.Network.Latency.Mean)
            || !IsNear(_conditions.LatencyBound, delays.Bound))
        {
            _conditions = counters.ConditionsFor(options, settings);
        }

        return _conditions;
    }

    /// <summary>Records the route of a rumor published here.</summary>
    /// <remarks>The description of a large payload is skipped: it was counted as striped.</remarks>
    public void Record(in RunPart rumor)
    {
        if (LargeKind.IsLarge(rumor.Run.Kind) || !RumorRoute.TryRead(rumor.Run.Route, out RumorRoute route))
        {
            return;
        }

        counters.RumorsBroadcast += route.Strategy == PlannedStrategy.Broadcast ? 1 : 0;
        counters.RumorsOnRings += route.Strategy == PlannedStrategy.Ring ? 1 : 0;
        counters.RumorsOnTrees += route.Strategy == PlannedStrategy.Tree ? 1 : 0;
        int members = peers.Members.PeerCount + 1;
        route = route.Strategy == PlannedStrategy.Broadcast ? RouteChoice.ToAll(members) : route;
        if (_plan is { } former && IsLike(former, route, rumor.Bytes))
        {
            Report(former);
            return;
        }

        bool isStream = (route.Strategy == PlannedStrategy.Tree && RouteChoice.IsSmall(members, rumor.Bytes))
            || (route.Strategy == PlannedStrategy.Broadcast && members > RouteChoice.BroadcastMembers);
        GossipConditions conditions = isStream ? _conditions with { IsStream = true } : _conditions;
        Report(new GossipPlan(members, rumor.Bytes, conditions, route, settings));
    }

    /// <summary>Records a large payload published here, which is always striped.</summary>
    public void RecordStriped(long payloadBytes, GroupGossipOptions options)
    {
        counters.RumorsStriped++;
        GossipConditions conditions = ConditionsFor(options);
        Report(GossipPlan.For(peers.Members.PeerCount + 1, payloadBytes, conditions, fanout: null, settings));
    }

    private static bool IsNear(TimeSpan one, TimeSpan other) =>
        one == other || (one < 1.25 * other && other < 1.25 * one);

    private void Report(GossipPlan plan)
    {
        bool isNew = _plan?.Strategy != plan.Strategy;
        _plan = counters.LatestPlan = plan;
        if (isNew)
        {
            effects.Notify(new ProtocolNotice(ProtocolNoticeKind.RouteChosen, null, $"in group {peers.Group}: {plan}")
            {
                Plan = plan,
            });
        }
    }

    private bool IsLike(GossipPlan plan, RumorRoute route, int payloadBytes) =>
        plan.Strategy == route.Strategy && plan.Fanout == route.Fanout && plan.Members == peers.Members.PeerCount + 1
        && BitOperations.Log2((uint)plan.PayloadBytes) == BitOperations.Log2((uint)payloadBytes)
        && plan.Conditions.Loss == _conditions.Loss && plan.Conditions.Latency == _conditions.Latency
        && plan.Conditions.Reliability == _conditions.Reliability;
}
