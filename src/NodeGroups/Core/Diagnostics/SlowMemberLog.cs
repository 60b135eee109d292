using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Logs when a member becomes slow, and when it recovers. Only the node's loop may use it.</summary>
internal sealed class SlowMemberLog(NodeMachine machine, ILogger logger)
{
    private NodeId[] _logged = [];

    /// <summary>Logs what has changed since the last call.</summary>
    public void Update()
    {
        NodeId[] before = _logged;
        _logged = machine.Slow.Current;
        if (_logged == before || machine.FindView(GroupName.All) is not { } view)
        {
            return;
        }

        // A member that has died or left is not in the view, and is logged elsewhere.
        foreach (Member member in _logged.Except(before).Select(view.Find).OfType<Member>())
        {
            NodeLog.MemberSlow(logger, member);
        }

        foreach (Member member in before.Except(_logged).Select(view.Find).OfType<Member>())
        {
            NodeLog.MemberPrompt(logger, member);
        }
    }
}
