using NodeGroups.Channels;

namespace NodeGroups.SignalR;

/// <summary>The channel through which a SignalR hub exchanges packets with other servers. Thread-safe.</summary>
/// <remarks>
/// SignalR can create a backplane before the node starts, so early sends are queued in order until the channel is open.
/// An early send also starts the node, because the host's startup may be waiting for the send.
/// </remarks>
/// <param name="node">The node.</param>
/// <param name="hub">The hub's name.</param>
internal sealed class HubChannel(INode node, string hub) : IAsyncDisposable
{
    /// <summary>Senders wait for a server that lags briefly after a burst, but not for a slower server.</summary>
    private static readonly NodeChannelOptions s_options = new() { LagLimit = TimeSpan.FromSeconds(1) };

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource<INodeChannel?> _opened =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Action> _early = [];

    /// <summary>The completed attempt to open the channel, whether it succeeded or failed; null until then.</summary>
    private Task<INodeChannel>? _opening;
    private volatile INodeChannel? _open;

    public INode Node => node;

    /// <summary>Gets the channel; null until it is open and the early sends are queued.</summary>
    public INodeChannel? Current => _open;

    /// <summary>Returns the name of a hub's channel. It is a contract between versions.</summary>
    public static string NameFor(string hub)
    {
        string readable = string.Concat(hub.TakeLast(64).Select(static c => char.IsAsciiLetterOrDigit(c) ? c : '.'));
        return $"signalr:{readable}:{StableHash.Of(hub):x16}";
    }

    /// <summary>Opens the channel in the background, when the node has started.</summary>
    /// <param name="receiver">Receives the packets of other servers.</param>
    /// <param name="onOpen">Runs before the early sends.</param>
    /// <param name="earlierClosed">Completes when the node has no earlier channel of the hub.</param>
    public void Open(IChannelReceiver receiver, Action<INodeChannel> onOpen, Task earlierClosed) =>
        _ = OpenAsync(receiver, onOpen, earlierClosed);

    /// <summary>
    /// Runs an action when the channel is open, in the order of the calls. If the node fails to start, this method
    /// throws that exception, and the action never runs.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The node has stopped before that.</exception>
    public Task UseAsync(Func<INodeChannel, Task> action)
    {
        TaskCompletionSource<Task> started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Action run = () => started.SetResult(RunAsync());
        bool isEarly;
        lock (_lock)
        {
            isEarly = _opening is null;
            if (isEarly)
            {
                _early.Add(run);
            }
        }

        return isEarly ? RunLaterAsync() : RunAsync();

        async Task RunAsync() => await action(await _opening!.ConfigureAwait(false)).ConfigureAwait(false);

        async Task RunLaterAsync()
        {
            try
            {
                await node.EnsureStartedAsync().ConfigureAwait(false);
            }
            catch (Exception) when (!TryWithdraw(run))
            {
                // Another start has succeeded meanwhile, or the channel has ended.
            }

            await started.Task.Unwrap().ConfigureAwait(false);
        }
    }

    /// <summary>Waits until the channel is open. If the node's start fails, this throws its exception.</summary>
    /// <exception cref="ObjectDisposedException">The node has stopped before that.</exception>
    public async ValueTask<INodeChannel> GetAsync(CancellationToken cancellationToken)
    {
        if (_open is { } open)
        {
            return open;
        }

        await node.EnsureStartedAsync(cancellationToken).ConfigureAwait(false);
        return await _opened.Task.WaitAsync(cancellationToken).ConfigureAwait(false)
            ?? await _opening!.ConfigureAwait(false);
    }

    /// <summary>Returns whether a node was declared dead in the last minute, and may only be partitioned.</summary>
    public bool HasFailed(Member server) => _open is { } open && open.Members.All(member => member.Id != server.Id)
        && open.Recipients.Any(recipient => recipient.Id == server.Id) && !node.All.View.Contains(server.Id);

    /// <summary>Queues a packet in order, without waiting for space.</summary>
    /// <exception cref="ArgumentException">The packet is too large.</exception>
    public void Post(Member server, HubPacket packet) => _ = PostAsync(server, packet);

    /// <summary>Queues a packet in order.</summary>
    /// <returns>False if the node lacks the channel, has left or failed long ago, or if this channel has closed.</returns>
    /// <exception cref="ArgumentException">The packet is too large.</exception>
    public Task<bool> PostAsync(Member server, HubPacket packet) => PostAsync(server, HubPacketWriter.Write(packet));

    /// <summary>Runs an action if the node stops before this is disposed. The receiver is not notified of that.</summary>
    public async Task RunAtNodeStopAsync(Action action)
    {
        if (await _opened.Task.ConfigureAwait(false) is null)
        {
            return;
        }

        Task stopped = node.Stopped;
        await stopped.WaitAsync(_closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stopped.IsCompleted)
        {
            action();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        if (await _opened.Task.ConfigureAwait(false) is { } channel)
        {
            await channel.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<bool> PostAsync(Member server, byte[] packet)
    {
        // If the channel has closed, the server learns that from the channel, and expects no more packets.
        bool isQueued = false;
        await UseAsync(async channel => isQueued = await channel.SendAsync(server, packet).ConfigureAwait(false))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return isQueued;
    }

    private bool TryWithdraw(Action early)
    {
        lock (_lock)
        {
            return _early.Remove(early);
        }
    }

    private async Task OpenAsync(IChannelReceiver receiver, Action<INodeChannel> onOpen, Task earlierClosed)
    {
        await earlierClosed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Task<INodeChannel> opening = node.OpenChannelAsync(NameFor(hub), receiver, s_options, _closing.Token).AsTask();
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        INodeChannel? channel = opening.IsCompletedSuccessfully ? await opening.ConfigureAwait(false) : null;
        if (channel is not null)
        {
            onOpen(channel);
        }

        lock (_lock)
        {
            _opening = opening;
            _early.ForEach(static run => run());
            _early.Clear();
            _open = channel;
        }

        _opened.SetResult(channel);
    }
}
