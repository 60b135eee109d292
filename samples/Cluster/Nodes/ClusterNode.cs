using System.Diagnostics;
using NodeGroups;

namespace Cluster.Nodes;

/// <summary>A node of the run. It handles the call, joins the groups, and records every delivery.</summary>
internal sealed class ClusterNode
{
    private readonly NodeConfig _config;
    private readonly INode _node;
    private readonly RumorLog _gossipLog = new();
    private readonly RumorLog _broadcastLog = new();
    private readonly RumorLog _treeLog = new();
    private IGroup _gossip = null!;
    private IGroup _broadcast = null!;
    private IGroup _tree = null!;
    private long _deaths;

    private ClusterNode(NodeConfig config, INode node)
    {
        _config = config;
        _node = node;
    }

    public NodeId Id => _node.Id;

    public static async Task<ClusterNode> ServeAsync(
        INode node, NodeConfig config, CancellationToken cancellationToken)
    {
        ClusterNode served = new(config, node);
        _ = served.CountDeathsAsync();
        node.Handle(ClusterMessages.Greet, (greeting, _, _) => ValueTask.FromResult(greeting));
        GroupOptions options = Strategies.CreateOptions(config.Strategy, config.Fanout);
        served._gossip = await node.JoinAsync(ClusterMessages.GossipGroup, options, cancellationToken);
        served._broadcast = await node.JoinAsync(
            ClusterMessages.BroadcastGroup,
            options with { Strategy = GossipStrategies.Broadcast },
            cancellationToken);
        served.Listen(served._gossip, served._gossipLog);
        served.Listen(served._broadcast, served._broadcastLog);
        return served;
    }

    public async Task WaitForMembersAsync(int count, CancellationToken cancellationToken)
    {
        int all = count + _config.Coordinators;
        bool hasTags = _node.All.View.Find(Id)?.Tags.Count > 0;
        await _node.All.WaitForViewAsync(
            view => view.Members.Count == all && (!hasTags || view.Members.All(member => member.Tags.Count > 0)),
            cancellationToken);
        await _gossip.WaitForViewAsync(view => view.Members.Count == count, cancellationToken);
        await _broadcast.WaitForViewAsync(view => view.Members.Count == count, cancellationToken);
    }

    public async Task JoinTreeAsync(int count, CancellationToken cancellationToken)
    {
        GroupOptions options = new() { Strategy = GossipStrategies.Tree() };
        _tree = await _node.JoinAsync(ClusterMessages.TreeGroup, options, cancellationToken);
        Listen(_tree, _treeLog);
        await _tree.WaitForViewAsync(view => view.Members.Count == count, cancellationToken);
    }

    /// <summary>Returns the route that <c>Auto</c> plans. Above 100 members, the rumors of a run are too rare to count
    /// as a stream.</summary>
    public PlannedStrategy PlanRoute(int payload) =>
        _gossip.PlanGossip(payload, isStream: _gossip.View.Members.Count <= 100).Strategy;

    /// <summary>Publishes consecutive rumors, and returns the timestamp taken just before the first.</summary>
    public async Task<long> PublishAsync(
        SpreadGroup group, int rumor, int count, int payload, CancellationToken cancellationToken)
    {
        RunRumor[] values = [.. Enumerable.Range(rumor, count).Select(number => RunRumor.Create(number, payload))];
        long stamp = Stopwatch.GetTimestamp();
        foreach (RunRumor value in values)
        {
            await Find(group).Group.GossipAsync(ClusterMessages.Rumors, value, cancellationToken);
        }

        return stamp;
    }

    public Task<long> WaitForRumorAsync(SpreadGroup group, int rumor, CancellationToken cancellationToken) =>
        Find(group).Log.WaitAsync(rumor, cancellationToken);

    /// <summary>Calls every member of the gossip group: all nodes of the run.</summary>
    public async Task<CallOutcome> CallAllAsync(CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        GroupReply<Greeting> reply = await _gossip.CallAllAsync(
            ClusterMessages.Greet, new Greeting(_config.Name), cancellationToken: cancellationToken);
        return new CallOutcome(Statistics.MillisecondsSince(start), reply.RepliedCount);
    }

    public NodeCounts GetCounts()
    {
        NodeTotals totals = _node.GetStatus().Totals;
        return new NodeCounts(
            totals.RumorsPublished,
            totals.RumorsDelivered,
            totals.RumorsRedundant,
            totals.PayloadsSent,
            _gossipLog.Faults,
            _broadcastLog.Faults,
            _treeLog.Faults,
            totals.BytesSent,
            totals.Connections,
            totals.ConnectionsDialled,
            Volatile.Read(ref _deaths));
    }

    public async Task<long> WaitUntilGoneAsync(IReadOnlyList<NodeId> ids, CancellationToken cancellationToken)
    {
        await _node.All.WaitForViewAsync(view => !ids.Any(view.Contains), cancellationToken);
        return Stopwatch.GetTimestamp();
    }

    private (IGroup Group, RumorLog Log) Find(SpreadGroup group) => group switch
    {
        SpreadGroup.Broadcast => (_broadcast, _broadcastLog),
        SpreadGroup.Tree => (_tree, _treeLog),
        _ => (_gossip, _gossipLog),
    };

    // The loop ends when the node shuts down.
    private async Task CountDeathsAsync()
    {
        await foreach (GroupViewChange change in _node.All.WatchAsync())
        {
            Interlocked.Add(ref _deaths, change.Failed.Count);
        }
    }

    private void Listen(IGroup group, RumorLog log)
    {
        ISubscription<RunRumor> subscription = group.Subscribe(ClusterMessages.Rumors);
        _ = ReadAsync();

        // The loop ends when the node shuts down.
        async Task ReadAsync()
        {
            await foreach (Rumor<RunRumor> rumor in subscription)
            {
                log.Note(rumor.Origin, rumor.Value.Number, Stopwatch.GetTimestamp());
            }
        }
    }
}
