namespace NodeGroups.Protocol;

/// <content>Gossip that gathers over several inputs; see <see cref="MachineSettings.RunBytes"/>.</content>
public sealed partial class NodeMachine
{
    /// <summary>Gets a value indicating whether messages wait for <see cref="Flush"/>.</summary>
    public bool HasUnsent => !_gossip.Outbox.IsEmpty;

    /// <summary>Sends the gossip that has gathered. A shell calls it when it has no further input at hand.</summary>
    /// <param name="effects">Receives the effects.</param>
    /// <exception cref="InvalidOperationException">The machine has not started, or an effect called back.</exception>
    public void Flush(IEffects effects)
    {
        using MachineEffects.Input input = Open(effects);
        _gossip.Outbox.Flush();
    }
}
