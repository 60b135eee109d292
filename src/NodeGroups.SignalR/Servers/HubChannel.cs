using NodeGroups.Channels;

namespace NodeGroups.SignalR;

/// <summary>The channel of a hub. SignalR creates a hub's backplane before the node starts, so this keeps early sends
/// in their order until the channel is open. They start the node, because the host may be waiting for them.
/// Thread-safe.</summary>
/// <param name="node">The node.</param>
/// <param name="hub">The hub's name.</param>
internal sealed class HubChannel(INode node, string hub) : IAsyncDisposable
{
    /// <summary>Senders wait for a server that is a moment behind a burst. A slower one falls behind alone.</summary>
    private static readonly NodeChannelOptions s_options = new() { LagLimit = TimeSpan.FromSeconds(1) };

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource<INodeChannel?> _opened =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Action> _early = [];

    /// <summary>The channel, or why it could not be opened; null before that.</summary>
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
    /// <param name="receiver">Receives the notes of other servers.</param>
    /// <param name="onOpen">Runs before the early sends.</param>
    /// <param name="earlierClosed">Completes when the node has no earlier channel of the hub.</param>
    public void Open(IChannelReceiver receiver, Action<INodeChannel> onOpen, Task earlierClosed) =>
        _ = OpenAsync(receiver, onOpen, earlierClosed);

    /// <summary>Runs an action when the channel is open, after those that were given earlier. If the node's start fails,
    /// this throws its exception, and the action never runs.</summary>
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

    /// <summary>Tells whether a node can answer. The channel must be open.</summary>
    public ServerState GetState(Member server)
    {
        INodeChannel open = _open!;
        if (open.Members.Any(member => member.Id == server.Id))
        {
            return ServerState.Member;
        }

        if (!open.Recipients.Any(recipient => recipient.Id == server.Id))
        {
            return ServerState.Gone;
        }

        return node.All.View.Contains(server.Id) ? ServerState.Joining : ServerState.Failed;
    }

    /// <summary>Queues a note in its order, without waiting for room.</summary>
    /// <exception cref="ArgumentException">The note is too large.</exception>
    public void Post(Member server, Note note) => _ = PostAsync(server, NoteWriter.Write(note));

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        if (await _opened.Task.ConfigureAwait(false) is { } channel)
        {
            await channel.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task PostAsync(Member server, byte[] note)
    {
        // If the channel has closed, the server learns that from the channel, and expects no more notes.
        await UseAsync(channel => channel.SendAsync(server, note).AsTask())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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
