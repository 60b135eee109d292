using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Gives the entries of a node that leaves a group to a member that stays: the last one that was complete may
/// be replaced by a node that has only just joined.</summary>
/// <remarks>One member is tried at a time. Another follows if it leaves, too, or is slow to answer.</remarks>
internal sealed class ValueHandOver(ValuePeers peers, ValueCopy copy, ValueIntake intake)
{
    /// <summary>Without a limit, each node of a large cluster that stops would connect to all others.</summary>
    private const int MemberLimit = 64;

    private static readonly TimeSpan s_answerTime = TimeSpan.FromMilliseconds(250);

    private readonly NodeContext _context = peers.Context;
    private readonly OrderedDictionary<NodeId, Attempt> _attempts = [];

    /// <returns>Whether a member that stays has all entries.</returns>
    public async Task<bool> RunAsync(TimeSpan limit)
    {
        TimeProvider time = _context.Options.TimeProvider;
        long started = time.GetTimestamp();
        List<Attempt> running = [];
        while (true)
        {
            // A second transfer would only slow the first one down.
            if (!running.Exists(static attempt => attempt.Comparison.HasAnswered) && StartNext() is { } next)
            {
                running.Add(next);
            }

            // A wait of less than a millisecond would return at once.
            TimeSpan left = limit - time.GetElapsedTime(started);
            if (running.Count == 0 || left.TotalMilliseconds < 1)
            {
                return false;
            }

            Task any = Task.WhenAny(running.Select(static attempt => attempt.Reply));
            await any.WaitAsync(left < s_answerTime ? left : s_answerTime, time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            running.RemoveAll(static attempt => attempt.Reply.IsCompleted);
            if (_attempts.Values.Any(static attempt => attempt.IsConfirmed == true))
            {
                return true;
            }
        }
    }

    /// <summary>Logs that no member has confirmed, unless the whole cluster stops.</summary>
    public void WarnOfLoss()
    {
        int count = copy.Read(static table => table.ValueCount);
        if (peers.Group.View.Members.Any(member => peers.KeepsValues(member) && !HasDeclined(member)))
        {
            ValueLog.NotHandedOver(copy.Report.Logger, copy.Group);
        }
        else if (count > 0 && _context.Node.All.View.Members.Any(Continues))
        {
            ValueLog.LastCopyDropped(copy.Report.Logger, copy.Group, count);
        }

        bool Continues(Member member) => member.Id != _context.Id && !(_context.IsStopping && HasDeclined(member));
    }

    private bool HasDeclined(Member member) => _attempts.GetValueOrDefault(member.Id)?.IsConfirmed == false;

    private Attempt? StartNext()
    {
        if (_attempts.Count >= MemberLimit
            || peers.Choose(prefersConnected: true).Find(member => !_attempts.ContainsKey(member.Id)) is not { } next)
        {
            return null;
        }

        ValueComparison comparison = new(peers, copy, intake, next);
        return _attempts[next.Id] = new Attempt(comparison, comparison.RunAsync(ComparisonPurpose.HandOver));
    }

    private sealed record Attempt(ValueComparison Comparison, Task<CompareReply?> Reply)
    {
        /// <summary>Gets whether the member has the entries and stays; null without its answer.</summary>
        public bool? IsConfirmed => Reply is { IsCompletedSuccessfully: true, Result: { } reply }
            ? reply.Answer == ComparisonAnswer.Compared && Comparison.IsKept
            : null;
    }
}
