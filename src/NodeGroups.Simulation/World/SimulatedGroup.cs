using System.Text;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>A group as one simulated node sees it; stays valid when the node leaves, crashes or restarts.</summary>
public sealed class SimulatedGroup
{
    private readonly SimulatedNode _node;
    private readonly int _receivedLimit;
    private readonly List<ReceivedRumor> _received = [];
    private readonly List<ReportedLoss> _losses = [];
    private readonly Dictionary<RumorId, TransferProgress> _transfers = [];

    internal SimulatedGroup(SimulatedNode node, GroupName name, int receivedLimit)
    {
        _node = node;
        _receivedLimit = receivedLimit;
        Name = name;
    }

    /// <summary>Gets the name.</summary>
    public GroupName Name { get; }

    /// <summary>Gets the node's current view; empty, with version 0, if the node does not run or does not know the
    /// group.</summary>
    public GroupView View => _node.Life is { IsRunning: true } life && life.Machine.FindView(Name) is GroupView view
        ? view
        : new GroupView(Name, 0, []);

    /// <summary>Gets the rumors that this node received, restarts included, in order.</summary>
    /// <value>The first ones, up to <see cref="SimulationOptions.ReceivedRumorsLimit"/>.</value>
    public IReadOnlyList<ReceivedRumor> Received => _received;

    /// <summary>Gets the number of rumors that this node received, restarts included.</summary>
    public long ReceivedCount { get; private set; }

    /// <summary>Gets the losses that this node reported, restarts included, in order.</summary>
    public IReadOnlyList<ReportedLoss> Losses => _losses;

    /// <summary>Gets the number of rumors that this node reported as lost, restarts included.</summary>
    public long LostCount { get; private set; }

    /// <summary>Gets the latest progress of each large payload, restarts included.</summary>
    public IReadOnlyDictionary<RumorId, TransferProgress> Transfers => _transfers;

    /// <summary>Gets or sets a callback for each received rumor; null for none.</summary>
    public Action<ReceivedRumor>? OnRumor { get; set; }

    /// <summary>Publishes a rumor.</summary>
    /// <param name="topic">The topic; see the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="payload">The bytes; must not change afterwards.</param>
    /// <returns>The rumor's ID. It has the default value if the node does not know the group, or if the publication
    /// waits for memory, a slow member or acknowledgements.</returns>
    /// <exception cref="InvalidOperationException">The node does not run.</exception>
    public RumorId Gossip(string topic, ReadOnlyMemory<byte> payload) => Gossip(topic, payload, null);

    /// <summary>Publishes a rumor, and invokes a callback when the publication completes.</summary>
    /// <inheritdoc cref="Gossip(string, ReadOnlyMemory{byte})" path="/*[self::returns or self::exception]"/>
    /// <param name="topic">The topic; see the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="payload">The bytes; must not change afterwards.</param>
    /// <param name="onPublished">Called with the rumor's ID when a real node's <c>GossipAsync</c> would complete, or
    /// with the default value if the rumor is refused. It is not called if the node crashes first. Null for
    /// none.</param>
    public RumorId Gossip(string topic, ReadOnlyMemory<byte> payload, Action<RumorId>? onPublished)
    {
        NameRules.ThrowIfInvalid(topic);
        return _node.RunningLife.Publish(Name, topic, payload, onPublished);
    }

    /// <summary>Publishes a text as UTF-8.</summary>
    /// <inheritdoc cref="Gossip(string, ReadOnlyMemory{byte})" path="/*[self::returns or self::exception]"/>
    /// <param name="topic">The topic; see the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="text">The text.</param>
    public RumorId Gossip(string topic, string text) => Gossip(topic, Encoding.UTF8.GetBytes(text));

    /// <summary>Measures the rumors of one origin that wait for in-order delivery at this node.</summary>
    internal (int Count, long Bytes) MeasureWaiting(NodeId origin) =>
        _node.RunningLife.Machine.MeasureWaiting(Name, origin);

    internal void Record(TransferProgress progress) => _transfers[progress.Rumor] = progress;

    internal void Record(ReportedLoss loss)
    {
        LostCount += loss.Count;
        _losses.Add(loss);
    }

    internal void Receive(ReceivedRumor rumor)
    {
        ReceivedCount++;
        if (_received.Count < _receivedLimit)
        {
            _received.Add(rumor);
        }

        OnRumor?.Invoke(rumor);
    }
}
