using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>The other members of a group that keep values, and the calls to them. Thread-safe.</summary>
internal sealed class ValuePeers(NodeContext context, GroupState group, ValueReport report)
{
    private const int BatchLimit = 64 * 1024;

    /// <summary>The longest time between two steps of a copy, which is the limit of a call with entries.</summary>
    private static readonly TimeSpan s_copyStep = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();

    /// <summary>The members whose version keeps no values.</summary>
    private readonly HashSet<NodeId> _older = [];
    private long? _copiedAt;

    public NodeContext Context => context;

    public GroupState Group => group;

    public GroupPartners Partners { get; } = new(context, group);

    /// <summary>Gets the room for a list of entries or summaries in a message.</summary>
    public int BatchBytes => Math.Min(BatchLimit, context.Runtime.PayloadLimit - EntryWire.MessageBytes);

    /// <summary>Gets whether entries are being copied to or from a member. No fixed time suits every size and link, so
    /// a start and a stop wait for as long as this holds.</summary>
    public bool IsCopying
    {
        get
        {
            lock (_lock)
            {
                return _copiedAt is { } at && context.Options.TimeProvider.GetElapsedTime(at) < s_copyStep;
            }
        }
    }

    /// <summary>Records a step of a copy.</summary>
    public void OnCopying()
    {
        lock (_lock)
        {
            _copiedAt = context.Options.TimeProvider.GetTimestamp();
        }
    }

    public bool KeepsValues(Member member)
    {
        lock (_lock)
        {
            return member.Id != context.Id && !_older.Contains(member.Id);
        }
    }

    /// <inheritdoc cref="GroupPartners.Choose"/>
    public List<Member> Choose(bool prefersConnected) => Partners.Choose(prefersConnected).FindAll(KeepsValues);

    /// <returns>The reply; null if the call has failed.</returns>
    public async Task<TReply?> CallAsync<TRequest, TReply>(
        Member member, RpcMethod<TRequest, TReply> method, TRequest request, CallOptions options)
        where TReply : class
    {
        try
        {
            return await context.CallAsync(member.ToPeer(), method, request, options, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (CallFailedException exception)
            when (exception.Error.Reason is CallResult.UnknownMethod or CallResult.UnknownService)
        {
            OnOlder(member);
        }
        catch (Exception exception)
            when (exception is CallFailedException or ObjectDisposedException or ArgumentException)
        {
            ValueLog.ExchangeFailed(report.Logger, group.Name, member, exception.Message);
        }

        return null;
    }

    private void OnOlder(Member member)
    {
        GroupView view = group.View;
        lock (_lock)
        {
            _older.RemoveWhere(id => !view.Contains(id));
            _older.Add(member.Id);
        }
    }
}
