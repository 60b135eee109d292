using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Publishes this node's rumors in one group, at once or when the gate lets them pass.</summary>
internal sealed class GroupPublisher(
    GossipSettings settings,
    GroupPeers peers,
    RumorStore store,
    PublicationGate gate,
    StreamWindow window,
    RumorIntake intake,
    TransferEngine transfers,
    StrategyHost strategy,
    NodeCounters counters,
    IEffects effects)
{
    /// <summary>Publishes a rumor, or queues it while something holds this node back.</summary>
    public void Publish(PublishRumor command, MonotonicTime now)
    {
        store.Expire(now);
        if (!gate.MustWait(now))
        {
            PublishNow(command, now);
            return;
        }

        counters.PublicationsHeld++;
        if (!gate.TryEnqueue(command, now))
        {
            counters.MessagesDropped++;
            effects.Published(command.Token, new RumorId(peers.Group, default, 0));
        }
    }

    /// <summary>Publishes a rumor unless it is large or something holds this node back.</summary>
    public RumorId? TryPublish(RumorKind kind, string topic, ReadOnlyMemory<byte> payload, MonotonicTime now)
    {
        store.Expire(now);
        if (IsLarge(payload) || gate.MustWait(now))
        {
            return null;
        }

        RumorMessage rumor = intake.Publish(kind, topic, payload, description: default, now);
        Spread(rumor, now);
        return rumor.Id;
    }

    /// <summary>Publishes what may pass by now.</summary>
    public void PublishWaiting(MonotonicTime now)
    {
        while (gate.TryTake(now, out PublishRumor? command))
        {
            PublishNow(command!, now);
        }
    }

    /// <summary>Reports all waiting publications as failed.</summary>
    public void RefuseWaiting()
    {
        while (gate.TryTakeAny(out PublishRumor? command))
        {
            effects.Published(command!.Token, default);
        }
    }

    /// <summary>Publishes a rumor that has passed the gate.</summary>
    /// <param name="command">The publication.</param>
    /// <param name="description">What travels instead of a large payload; else empty.</param>
    /// <param name="now">The time.</param>
    public RumorMessage Spread(PublishRumor command, ReadOnlyMemory<byte> description, MonotonicTime now)
    {
        RumorMessage rumor = intake.Publish(command.Kind, command.Topic, command.Payload, description, now);
        effects.Published(command.Token, rumor.Id);
        Spread(rumor, now);
        return rumor;
    }

    private bool IsLarge(ReadOnlyMemory<byte> payload) => payload.Length > settings.Large.ThresholdBytes;

    private void PublishNow(PublishRumor command, MonotonicTime now)
    {
        if (IsLarge(command.Payload))
        {
            transfers.Publish(command, now);
        }
        else
        {
            Spread(command, description: default, now);
        }
    }

    private void Spread(RumorMessage rumor, MonotonicTime now)
    {
        strategy.OnRumor(new RumorHeader(rumor.Id, peers.Self, 0, rumor.Payload.Length, IsRepair: false), now);
        window.OnPublished(rumor.Payload.Length, now);
    }
}
