using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>
/// Sends the distributed cache's requests for changes (pulls) to other instances, and extends the timeout while this
/// process is overloaded. Thread-safe.
/// </summary>
internal sealed class PullCaller(NodeContext node, RpcMethod<Pull, Page> method, CacheDiagnostics diagnostics)
{
    private readonly ProcessLagMonitor _lagMonitor = node.Runtime.Platform.LagMonitor;
    private readonly Lock _lock = new();

    /// <summary>The open pulls that have a longer time-out than usual.</summary>
    private readonly List<(OpenPull Pull, CancellationTokenSource Abandon)> _extended = [];

    public async ValueTask<PullOutcome> CallAsync(OpenPull pull)
    {
        // With the usual timeout, a lagging instance would mistake its own delay for a partition.
        TimeSpan allowance = _lagMonitor.Lag.Allowance;
        if (allowance <= CacheLimits.LeaseDuration)
        {
            return await CallAsync(pull, CacheLimits.LeaseDuration, CancellationToken.None).ConfigureAwait(false);
        }

        (OpenPull Pull, CancellationTokenSource Abandon) extended = (pull, new CancellationTokenSource());
        lock (_lock)
        {
            _extended.Add(extended);
        }

        try
        {
            return await CallAsync(pull, TimeSpan.Min(allowance, CacheLimits.BacklogTimeout), extended.Abandon.Token).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                _extended.Remove(extended);
            }
        }
    }

    /// <summary>Cancels overdue extended pulls once this process is responsive again. A lost pull must be repeated
    /// before its peer counts as silent.</summary>
    public void OnTick(TimeSpan now)
    {
        lock (_lock)
        {
            for (int i = _extended.Count - 1; i >= 0; i--)
            {
                if (now - _extended[i].Pull.SentAt >= CacheLimits.LeaseDuration && !_lagMonitor.Lag.Explains(CacheLimits.LeaseDuration))
                {
                    Background.Cancel(_extended[i].Abandon);
                    _extended.RemoveAt(i);
                }
            }
        }
    }

    private async ValueTask<PullOutcome> CallAsync(OpenPull pull, TimeSpan timeout, CancellationToken abandoned)
    {
        Peer peer = pull.Peer.Node;
        RawReply reply;
        try
        {
            OutgoingCall call = new(peer, default, method.Name, method.RequestFormat.Write(pull.Request), timeout);
            reply = await node.Caller.CallAsync(call, abandoned).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is ObjectDisposedException or OperationCanceledException)
        {
            // The node has stopped, or the pull was abandoned.
            return new PullOutcome(Page: null, CallResult.Cancelled);
        }

        Page? page = null;
        if (reply.Result == CallResult.Replied && !method.ReplyFormat.TryRead(reply.Payload, out page))
        {
            diagnostics.OnUnreadable(peer.Address);
        }

        // A peer that left while no pull was open could not report that it was stopping.
        return reply.Result == CallResult.Unreachable && node.History.HasLeft(peer.Id)
            ? new PullOutcome(Page: null, CallResult.Stopping)
            : new PullOutcome(page, reply.Result, node.HasFoundPortClosed(peer.Address, reply.Result) || IsReplaced(peer, reply.Result));
    }

    /// <summary>Returns whether a new process has the peer's address. After a quick restart, the port is not found
    /// closed.</summary>
    private bool IsReplaced(Peer peer, CallResult result)
    {
        GroupView view = node.Groups.Running.View;
        return result == CallResult.Unreachable && !view.Contains(peer.Id) && view.Members.Any(member => member.Address == peer.Address);
    }
}
