namespace NodeGroups;

/// <summary>
/// Decides how messages spread in a group: which members to contact, when, and whether to send the payload or only an
/// announcement. This API calls a message a <em>rumor</em>.
/// </summary>
/// <remarks>
/// <para>The library removes duplicates, stores and delivers rumors, enforces limits, and repairs what a strategy
/// misses. So a strategy affects speed and cost, not correctness.</para>
/// <para>Each group on each node has its own instance, called by one thread at a time and for every message. An
/// implementation must not block, must take random numbers only from the context, and should not allocate memory.
/// A node logs exceptions and continues, whereas a simulation fails.</para>
/// </remarks>
public interface IGossipStrategy
{
    /// <summary>Handles a rumor that this node has just published, or has received for the first time.</summary>
    /// <param name="rumor">The rumor. <see cref="RumorHeader.From"/> is this node if it published the rumor.</param>
    /// <param name="context">The context, which provides the members, sets timers and sends messages.</param>
    void OnRumor(in RumorHeader rumor, IGossipContext context);

    /// <summary>Handles a duplicate of a known rumor, a control message from a peer, or an expired timer. Does nothing
    /// by default.</summary>
    /// <param name="from">The sender; this node for <see cref="GossipMessageKind.Timer"/>.</param>
    /// <param name="message">The message.</param>
    /// <param name="context">The context, which provides the members, sets timers and sends messages.</param>
    void OnMessage(NodeId from, in GossipMessage message, IGossipContext context)
    {
    }

    /// <summary>
    /// Runs a round that <see cref="IGossipContext.ScheduleRound"/> requested. Does nothing by default.
    /// </summary>
    /// <param name="context">The context, which provides the members, sets timers and sends messages.</param>
    void OnRound(IGossipContext context)
    {
    }

    /// <summary>Handles a change of the group's members or of their tags. Does nothing by default.</summary>
    /// <remarks>This method is always called first on a new instance, with all current members reported as
    /// joined.</remarks>
    /// <param name="change">The change.</param>
    /// <param name="context">The context, which provides the members after the change, sets timers and sends
    /// messages.</param>
    void OnViewChanged(GroupViewChange change, IGossipContext context)
    {
    }
}
