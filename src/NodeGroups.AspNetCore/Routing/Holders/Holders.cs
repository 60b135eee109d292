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

    /// <summary>An instance that takes longer to reply is slow, or waits for a slow member.</summary>
    public static readonly TimeSpan SlowReply = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a hold waits for requests on another instance, or for the host's startup to begin. A longer
    /// request, such as a socket, counts as a hold.</summary>
    private static readonly TimeSpan s_holdTimeout = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _hostStarting = new(TaskCreationOptions.RunContinuationsAsynchronously);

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
        await WaitForHostAsync(cancellationToken).ConfigureAwait(false);
        (KeyHash hash, long started) = (KeyHash.Of(key), time.GetTimestamp());
        KeyLocation location =
            await LocateAsync(hash, isRequest: false, started, cancellationToken).ConfigureAwait(false);
        using KeyPin? pin =
            location.Pin ?? await WaitForRequestsAsync(hash, location.Holder, cancellationToken).ConfigureAwait(false);
        return pin is null ? null : Protocol!.TryHold(pin.Key);
    }

    public void OnHostStarting() => _hostStarting.TrySetResult();

    /// <summary>Pins a key for a request if the key is here.</summary>
    public KeyPin? TryPin(KeyHash key)
    {
        bool isStopping = stopping.IsCancellationRequested;
        return Protocol?.TryPin(key, isStopping ? PinKind.Brief : PinKind.Request, mustBeInUse: isStopping);
    }

    /// <summary>Pins a key that is here, and waits while a stall has put it in doubt.</summary>
    public async ValueTask<KeyPin?> PinIfHereAsync(KeyHash key, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        KeyPin? pin;
        while ((pin = TryPin(key)) is null && Protocol?.IsInDoubt(key) == true
            && time.GetElapsedTime(started) < Timeout && !cancellationToken.IsCancellationRequested)
        {
            await Task.Delay(RetryDelay, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // The doubt can end between the two checks.
        return pin ?? TryPin(key);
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
        KeySearch? search = null;
        try
        {
            while (search?.Found.Task is not { IsCompleted: true })
            {
                bool isStopping = stopping.IsCancellationRequested;
                PinKind kind = isRequest && !isStopping ? PinKind.Request : PinKind.Brief;
                KeyQuery? query = null;
                if (Protocol?.TryPinOrQuery(key, kind, mustBeInUse: isRequest && isStopping, out query) is { } pin)
                {
                    return new KeyLocation(pin, self.Id);
                }

                if (query is not null
                    && await WaitForReplyAsync(key, kind, query, search).ConfigureAwait(false) is { } found)
                {
                    return found;
                }

                ThrowIfTimedOut(started);
                if (search is null && time.GetElapsedTime(started) >= SlowReply && Protocol is { } protocol)
                {
                    search = protocol.Searches.Create(HolderMessageKind.Search, key);
                    protocol.Searches.Send(search, NodeId.None);
                }
                else if (search?.Found.Task is not { IsCompleted: true })
                {
                    await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
                }
            }

            return new KeyLocation(null, await search.Found.Task.ConfigureAwait(false));
        }
        finally
        {
            search?.Dispose();
        }

        // Returns null if the query has to be repeated, or if the search has found the holder first.
        async ValueTask<KeyLocation?> WaitForReplyAsync(KeyHash key, PinKind kind, KeyQuery query, KeySearch? search)
        {
            try
            {
                Task<NodeId> reply = query.Reply.Task;
                TimeSpan left = search is null ? SlowReply : Timeout - time.GetElapsedTime(started);
                await (search is null ? (Task)reply : Task.WhenAny(reply, search.Found.Task))
                    .WaitAsync(left > RetryDelay ? left : RetryDelay, time, cancellationToken)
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

    /// <remarks>A background task that is started just before the host must keep working.</remarks>
    private async ValueTask WaitForHostAsync(CancellationToken cancellationToken)
    {
        await _hostStarting.Task.WaitAsync(s_holdTimeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (!_hostStarting.Task.IsCompleted)
        {
            throw new InvalidOperationException(
                "TryHoldAsync was called before the host started. Holds work from IHostedService.StartAsync on, so "
                + "move this code into a hosted service, or call it after app.StartAsync().");
        }
    }

    /// <summary>Waits until the requests end that keep a key on another instance, and pins the key.</summary>
    /// <returns>Null if that instance has a hold, keeps the key or cannot tell, or if the requests take too
    /// long.</returns>
    private async ValueTask<KeyPin?> WaitForRequestsAsync(
        KeyHash key, NodeId holder, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        using KeySearch search = Protocol!.Searches.Create(HolderMessageKind.HoldSearch, key);
        while (time.GetElapsedTime(started) < s_holdTimeout && !Protocol.Searches.AreIgnoredBy(holder))
        {
            Protocol.Searches.Send(search, holder);
            await ((Task)search.Found.Task).WaitAsync(RetryDelay, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            if (search.Found.Task.IsCompleted)
            {
                return null;
            }

            (KeyPin? pin, holder) =
                await LocateAsync(key, isRequest: false, started, cancellationToken).ConfigureAwait(false);
            if (pin is not null)
            {
                return pin;
            }
        }

        return null;
    }

    private void ThrowIfTimedOut(long started)
    {
        if (time.GetElapsedTime(started) >= Timeout)
        {
            throw new TimeoutException(
                $"The instances did not agree within {Timeout.TotalSeconds} seconds on which of them holds the key. "
                + "Check that the host has started, and that all instances can reach each other.");
        }
    }
}
