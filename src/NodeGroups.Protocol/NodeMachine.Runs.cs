namespace NodeGroups.Protocol;

/// <content>Fast streams: publications without command objects, and gossip that gathers over several inputs; see
/// <see cref="MachineSettings.RunBytes"/>.</content>
public sealed partial class NodeMachine
{
    /// <summary>Gets a value indicating whether messages wait for <see cref="Flush"/>.</summary>
    public bool HasUnsent => !_gossip.Outbox.IsEmpty;

    /// <summary>Publishes a rumor like <see cref="PublishRumor"/> if that can be done at once.</summary>
    /// <param name="group">The group.</param>
    /// <param name="kind">The kind of payload.</param>
    /// <param name="topic">The topic or method.</param>
    /// <param name="payload">The bytes; must not change afterwards.</param>
    /// <param name="now">The present time.</param>
    /// <param name="effects">Receives the effects, but not <see cref="IEffects.Published"/>.</param>
    /// <returns>The rumor's id; null if it has to wait, is large or would be refused, and needs the command.</returns>
    /// <exception cref="InvalidOperationException">The machine has not started, or an effect called back.</exception>
    public RumorId? TryPublish(
        GroupName group, RumorKind kind, string topic, ReadOnlyMemory<byte> payload,
        MonotonicTime now, IEffects effects)
    {
        using MachineEffects.Input input = Open(effects);
        Enter(now);
        RumorId? id = _left ? null : _gossip.TryPublish(group, kind, topic, payload, now);
        _nextBesidesCalls = _left ? _nextBesidesCalls : MonotonicTime.Min(_nextBesidesCalls, _gossip.NextDeadline);
        SettleBriefly(now);
        return id;
    }

    /// <summary>Sends the gossip that has gathered. A shell calls it when it has no further input at hand.</summary>
    /// <param name="effects">Receives the effects.</param>
    /// <exception cref="InvalidOperationException">The machine has not started, or an effect called back.</exception>
    public void Flush(IEffects effects)
    {
        using MachineEffects.Input input = Open(effects);
        _gossip.Outbox.Flush();
    }
}
