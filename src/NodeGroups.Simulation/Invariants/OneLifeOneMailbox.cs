using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// The invariant that a message is handled only by the process to which it is addressed, and only while that process is
/// running.
/// </summary>
internal sealed class OneLifeOneMailbox : IInvariant
{
    private readonly HashSet<NodeId> _running = [];

    public string Name => "one life, one mailbox";

    public string? Observe(Observation observation)
    {
        switch (observation)
        {
            case LifeStarted started:
                return _running.Add(started.Node) ? null : $"{started.Node} started twice.";
            case LifeEnded ended:
                _running.Remove(ended.Node);
                return null;
            case MessageHandled handled when !handled.Meant.IsNone && handled.Meant != handled.Receiver:
                return $"{handled.Receiver.ToShortString()} handles a message for {handled.Meant.ToShortString()}.";
            case MessageHandled handled when !_running.Contains(handled.Receiver):
                return $"{handled.Receiver.ToShortString()} handles a message but does not run.";
            default:
                return null;
        }
    }
}
