using NodeGroups.Gossip;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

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
    private volatile Neighbourhood? _neighbourhood;
    private long? _copiedAt;

    public NodeContext Context => context;

    public GroupState Group => group;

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

    /// <summary>Returns the members in random order, suspected ones last.</summary>
    /// <param name="prefersConnected">Whether those with an open connection come first, because they answer
    /// sooner. In a large group they always do.</param>
    public List<Member> Choose(bool prefersConnected)
    {
        Member[] members = [.. group.View.Members.Where(KeepsValues)];
        context.Runtime.Random.Shuffle(members);
        IInspectableTransport? transport = prefersConnected || members.Length >= Neighbours.AllUpTo
            ? context.Transport as IInspectableTransport
            : null;
        List<Member> first = [];
        List<Member> second = [];
        List<Member> suspected = [];
        foreach (Member member in members)
        {
            (member.Status == MemberStatus.Suspect ? suspected
                : transport?.IsConnected(member.Address) == false ? second
                : first).Add(member);
        }

        return [.. first, .. second, .. suspected];
    }

    /// <summary>Returns this node's neighbours in a view; in a small group, all members.</summary>
    public IReadOnlyList<Member> FindNeighbours(GroupView view)
    {
        if (view.Members.Count <= Neighbours.AllUpTo)
        {
            return view.Members;
        }

        if (_neighbourhood is not { } known || known.ViewVersion != view.Version)
        {
            Member[] members = Array.ConvertAll(Neighbours.Find(context.Id, view.Members), id => view.Find(id)!);
            _neighbourhood = known = new Neighbourhood(view.Version, members);
        }

        return known.Members;
    }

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

    private sealed record Neighbourhood(ulong ViewVersion, Member[] Members);
}
