namespace NodeGroups.Routing;

/// <summary>Where a key is: here if there is a pin, and otherwise on its holder.</summary>
internal readonly record struct KeyLocation(KeyPin? Pin, NodeId Holder);

/// <summary>Takes keys for the application and for routed requests, and waits while the instances do not agree.
/// Thread-safe.</summary>
/// <param name="self">This node.</param>
/// <param name="time">The clock.</param>
/// <param name="stopping">Cancelled when the application starts to shut down.</param>
internal sealed class Holders(INode self, TimeProvider time, CancellationToken stopping) : IHolders
{
    /// <summary>How long a caller waits for a key's owner or holder. It covers the detection of a failure.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);

    /// <summary>Gets or sets the protocol; null until the host starts.</summary>
    public HolderProtocol? Protocol
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public async ValueTask<IKeyHold?> TryHoldAsync(string key, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        cancellationToken.ThrowIfCancellationRequested();
        KeyLocation location = await LocateAsync(KeyHash.Of(key), isRequest: false, time.GetTimestamp(), cancellationToken)
            .ConfigureAwait(false);
        using KeyPin? pin = location.Pin;
        return pin is null ? null : Protocol!.TryHold(pin.Key);
    }

    /// <summary>Pins a key for a request if the key is here.</summary>
    public KeyPin? TryPin(KeyHash key)
    {
        bool isStopping = stopping.IsCancellationRequested;
        return Protocol?.TryPin(key, isStopping ? PinKind.Brief : PinKind.Request, mustBeInUse: isStopping);
    }

    /// <summary>Pins a key that is here or free, and otherwise finds its holder.</summary>
    /// <param name="key">The key.</param>
    /// <param name="isRequest">Whether the pin is for a routed request.</param>
    /// <param name="started">The timestamp from which <see cref="Timeout"/> counts.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The key's owner has not decided in time.</exception>
    /// <exception cref="InvalidOperationException">This instance has stopped, or holds too many keys.</exception>
    public async ValueTask<KeyLocation> LocateAsync(
        KeyHash key, bool isRequest, long started, CancellationToken cancellationToken)
    {
        while (true)
        {
            bool isStopping = stopping.IsCancellationRequested;
            PinKind kind = isRequest && !isStopping ? PinKind.Request : PinKind.Brief;
            KeyQuery? query = null;
            if (Protocol?.TryPinOrQuery(key, kind, mustBeInUse: isRequest && isStopping, out query) is { } pin)
            {
                return new KeyLocation(pin, self.Id);
            }

            if (query is not null
                && await WaitForReplyAsync(key, kind, query, started, cancellationToken).ConfigureAwait(false) is { } found)
            {
                return found;
            }

            if (time.GetElapsedTime(started) >= Timeout)
            {
                throw new TimeoutException(
                    $"The instances did not agree within {Timeout.TotalSeconds} seconds on which of them holds the key. "
                    + "Check that the host has started, and that all instances can reach each other.");
            }

            await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>Null if the query has to be repeated.</returns>
    private async ValueTask<KeyLocation?> WaitForReplyAsync(
        KeyHash key, PinKind kind, KeyQuery query, long started, CancellationToken cancellationToken)
    {
        try
        {
            Task<NodeId> reply = query.Reply.Task;
            TimeSpan left = Timeout - time.GetElapsedTime(started);
            await ((Task)reply).WaitAsync(left > RetryDelay ? left : RetryDelay, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            NodeId holder = reply.IsCompleted ? await reply.ConfigureAwait(false) : NodeId.None;
            KeyPin? pin = holder == self.Id ? Protocol!.TryPin(key, kind, mustBeInUse: false) : null;
            return holder.IsNone || (holder == self.Id && pin is null) ? null : new KeyLocation(pin, holder);
        }
        finally
        {
            Protocol!.EndQuery(query);
        }
    }
}
