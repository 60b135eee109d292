using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// The invariant that a node never replaces a member's state with an older one while it remembers the member. As in
/// SWIM, states are ordered by incarnation and then by status.
/// </summary>
/// <param name="retention">How long an observer remembers dead members.</param>
internal sealed class PrecedenceNeverDecreases(TimeSpan retention) : IInvariant
{
    private readonly Dictionary<(NodeId Observer, NodeId Member), (uint Incarnation, MemberStatus Status)> _known = [];
    private readonly Dictionary<(NodeId Observer, NodeId Member), MonotonicTime> _gone = [];

    public string Name => "precedence never decreases";

    public string? Observe(Observation observation)
    {
        switch (observation)
        {
            case ViewChanged changed when changed.Change.Group == GroupName.All:
                RecordGone(changed);
                return JudgeAll(changed.Observer, changed.Change.Failed)
                    ?? JudgeAll(changed.Observer, changed.Change.Current.Members);
            case ViewRead read when read.View.Group == GroupName.All:
                return JudgeAll(read.Observer, read.View.Members);
            default:
                return null;
        }
    }

    private void RecordGone(ViewChanged changed)
    {
        foreach (Member member in changed.Change.Joined)
        {
            if (_gone.Remove((changed.Observer, member.Id), out MonotonicTime since) && changed.At - since >= retention)
            {
                _known.Remove((changed.Observer, member.Id));
            }
        }

        foreach (Member member in changed.Change.Failed)
        {
            _gone[(changed.Observer, member.Id)] = changed.At;
        }
    }

    private string? JudgeAll(NodeId observer, IReadOnlyList<Member> members)
    {
        foreach (Member member in members)
        {
            (uint Incarnation, MemberStatus Status) next = (member.Incarnation, member.Status);
            if (_known.TryGetValue((observer, member.Id), out (uint Incarnation, MemberStatus Status) last)
                && (next.Incarnation < last.Incarnation
                    || (next.Incarnation == last.Incarnation && next.Status < last.Status)))
            {
                return $"{observer.ToShortString()} knew {member} as {last} and now as {next}.";
            }

            _known[(observer, member.Id)] = next;
        }

        return null;
    }
}
