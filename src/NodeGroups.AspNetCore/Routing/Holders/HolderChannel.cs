using NodeGroups.Channels;
using NodeGroups.Runtime;

namespace NodeGroups.Routing;

/// <summary>Connects a <see cref="HolderProtocol"/> to the other instances: its view is that of a group, and its
/// messages travel in a channel. Thread-safe.</summary>
internal sealed class HolderChannel : IChannelReceiver, IThreadPoolWorkItem, IDisposable
{
    private static readonly TimeSpan s_tickInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly Queue<(Member Receiver, HolderMessage Message)> _outbox = [];
    private readonly CancellationTokenSource _closed = new();
    private readonly INode _node;
    private readonly TimeProvider _time;
    private readonly LoopGuard _loops;
    private IGroup? _group;
    private INodeChannel? _channel;
    private bool _isSending;

    public HolderChannel(INode node, RoutingLimits limits, TimeProvider time, RoutingDiagnostics diagnostics)
    {
        (_node, _time) = (node, time);
        _loops = new LoopGuard(time, diagnostics.OnLoopFailed);
        Protocol = new HolderProtocol(node.Id, Enqueue, limits, time, diagnostics);
    }

    public HolderProtocol Protocol { get; }

    /// <remarks>Opening waits for the others, so every instance that can hold a key is a member of the channel by then,
    /// and will come into the group's view. A slow member makes that take seconds, in which this instance could not
    /// answer as an owner. So it joins only afterwards.</remarks>
    public async Task OpenAsync(string name, CancellationToken cancellationToken)
    {
        INodeChannel channel = _channel = await _node.OpenChannelAsync(name, this, cancellationToken).ConfigureAwait(false);
        IGroup group = _group = await _node.JoinAsync(name, cancellationToken: cancellationToken).ConfigureAwait(false);
        Protocol.Start(new HolderView(group.View.Members), view => channel.Members.All(member => view.Contains(member.Id)));
        CancellationToken closed = _closed.Token;
        _ = _loops.RunAsync("following the instances that hold keys", () => FollowViewAsync(group, closed), closed);
        _ = _loops.RunAsync("requesting the keys of other instances", () => TickAsync(closed), closed);
    }

    /// <summary>Leaves the group, which frees the keys that this instance still holds.</summary>
    public async Task CloseAsync()
    {
        Dispose();

        // The last message must reach the channel before that closes.
        ((IThreadPoolWorkItem)this).Execute();
        await Task.WhenAll(
            _group?.DisposeAsync().AsTask() ?? Task.CompletedTask,
            _channel?.DisposeAsync().AsTask() ?? Task.CompletedTask).ConfigureAwait(false);
    }

    public void Dispose()
    {
        Protocol.Close();
        _closed.Cancel();
    }

    public void OnMessage(Member sender, ReadOnlyMemory<byte> message) => Protocol.Receive(sender, HolderMessage.Read(message));

    public void OnGap(Member sender) => Protocol.OnGap(sender.Id);

    /// <remarks>The group's view reports that.</remarks>
    public void OnMemberLost(Member member)
    {
    }

    /// <summary>Sends the queued messages. A send can run other code, so it must not happen in the protocol's
    /// lock.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        while (TryDequeue(out (Member Receiver, HolderMessage Message) next))
        {
            _ = SendAsync(next.Receiver, next.Message);
        }
    }

    private void Enqueue(Member receiver, HolderMessage message)
    {
        lock (_lock)
        {
            _outbox.Enqueue((receiver, message));
            if (!_isSending)
            {
                _isSending = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: true);
            }
        }
    }

    private bool TryDequeue(out (Member Receiver, HolderMessage Message) next)
    {
        lock (_lock)
        {
            return _isSending = _outbox.TryDequeue(out next);
        }
    }

    private async Task SendAsync(Member receiver, HolderMessage message)
    {
        try
        {
            await _channel!.SendAsync(receiver, message.Write()).ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // This instance has stopped.
        }
        catch (Exception exception)
        {
            // A new epoch replaces whatever the message was to say.
            _loops.Report("sending a message about keys", exception);
            Protocol.OnGap(receiver.Id);
        }
    }

    private async Task FollowViewAsync(IGroup group, CancellationToken closed)
    {
        await foreach (GroupViewChange change in group.WatchAsync(closed).ConfigureAwait(false))
        {
            Protocol.OnView(new HolderView(change.Current.Members), change.Left);
        }

        // The node has stopped.
        Dispose();
    }

    private async Task TickAsync(CancellationToken closed)
    {
        while (true)
        {
            await Task.Delay(s_tickInterval, _time, closed).ConfigureAwait(false);
            Protocol.Tick();
        }
    }
}
