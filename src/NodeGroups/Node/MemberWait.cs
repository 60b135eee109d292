using NodeGroups.Processes;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Waits during startup until the cluster has <see cref="NodeOptions.MinimumMembers"/> members, including this
/// node.</summary>
/// <remarks>A member counts only if it replies that it sees this node too. Otherwise a process that has restarted at
/// another address would count twice, and a member behind a new partition would still count.</remarks>
/// <param name="context">The node.</param>
/// <param name="minimum">The number of members.</param>
/// <param name="query">Returns whether a member answers that it sees this node.</param>
internal sealed class MemberWait(
    NodeContext context, int minimum, Func<Member, CancellationToken, Task<bool>> query)
{
    /// <summary>How many more members are queried than are missing, because some may not reply.</summary>
    private const int Spares = 2;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private static readonly CallOptions s_options = CallOptions.Default with { Timeout = TimeSpan.FromSeconds(2) };
    private readonly HashSet<NodeId> _confirmed = [];
    private volatile int _answering = int.MaxValue;

    public MemberWait(NodeContext context, int minimum)
        : this(context, minimum, (member, token) => QueryAsync(context, member, token))
    {
    }

    /// <summary>Gets the number of members so far.</summary>
    public int Found => Math.Min(context.Node.All.View.Members.Count, _answering);

    /// <summary>Waits until enough members see this node.</summary>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node stopped.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (minimum == 1)
        {
            return;
        }

        NodeLog.AwaitsMembers(context.Logger, minimum);
        while (true)
        {
            context.ThrowIfStopping();
            GroupView view = await context.Node.All
                .WaitForViewAsync(view => view.Members.Count >= minimum, cancellationToken).ConfigureAwait(false);
            _answering = await CountAsync(view, cancellationToken).ConfigureAwait(false);
            if (_answering >= minimum)
            {
                return;
            }

            await Task.Delay(s_pause, context.Options.TimeProvider, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Queries members until enough have answered.</summary>
    private async Task<int> CountAsync(GroupView view, CancellationToken cancellationToken)
    {
        int count = 1 + _confirmed.Count(view.Contains);
        List<Member> others = new GroupPartners(context, context.Groups.GetOrAdd(GroupName.All))
            .Choose(prefersConnected: false).FindAll(member => !_confirmed.Contains(member.Id));
        Task<NodeId>[] queries = [.. others.Take(minimum - count + Spares).Select(FindAsync)];
        await foreach (Task<NodeId> ended in Task.WhenEach(queries).ConfigureAwait(false))
        {
            NodeId found = await ended.ConfigureAwait(false);
            if (!found.IsNone && _confirmed.Add(found) && ++count >= minimum)
            {
                break;
            }
        }

        return count;

        async Task<NodeId> FindAsync(Member member) =>
            await query(member, cancellationToken).ConfigureAwait(false) ? member.Id : NodeId.None;
    }

    /// <summary>Asks a member to reply as soon as this node is in its view.</summary>
    private static async Task<bool> QueryAsync(
        NodeContext context, Member member, CancellationToken cancellationToken)
    {
        try
        {
            ViewRequest request = new(GroupName.All, [context.Id]);
            return await context
                .CallAsync(member.ToPeer(), ProcessMethods.AwaitView, request, s_options, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception exception)
            when (exception is CallFailedException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }
}
