using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>A subscription that returns typed messages. They are deserialized on the reader's thread, so that invalid
/// bytes or slow converters do not delay the node.</summary>
internal sealed class Subscription<T>(
    SubscriptionTable table, GroupName group, Topic<T> topic, SubscriptionOptions options, ReaderPressure? pressure)
    : Subscription(table, group, topic.Name, options, pressure), ISubscription<T>
{
    private long _logged;

    public Topic<T> Topic { get; } = topic;

    public IAsyncEnumerator<Rumor<T>> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        new Reader(this, cancellationToken);

    public ValueTask DisposeAsync()
    {
        Discard();
        return ValueTask.CompletedTask;
    }

    /// <summary>Takes the oldest message that can be read; null if there is none.</summary>
    private Rumor<T>? Take(PayloadBuffer? scratch, CancellationToken cancellationToken)
    {
        // After a cancellation, the next message stays for a reader that continues with another token.
        while (!cancellationToken.IsCancellationRequested && TryRead(scratch, out BufferedRumor rumor))
        {
            if (Read(rumor.Payload, out T? value) is not { } cause)
            {
                RumorId id = rumor.Id;
                Rumor<T> message = new(value!, id, rumor.First.Hops)
                {
                    DroppedBefore = TakeDropped(),
                    LostBefore = TakeLost(id),
                    IsHistory = rumor.First.IsHistory,
                };
                return rumor.First.Trace is not { } trace ? message : message with
                {
                    TraceContext = TracePropagation.ExtractContext(trace.Parent, trace.Headers),
                    TraceHeaders = trace.Headers,
                };
            }

            long count = CountUnreadable();
            Table.UnreadableLog.Write(rumor.ToMessage(), typeof(T), cause, count, ref _logged);
        }

        return null;
    }

    /// <summary>Reads a value. User code runs here and may throw anything, which must not end the reader's
    /// stream.</summary>
    /// <returns>The reason why the value could not be read, or null.</returns>
    private Exception? Read(ReadOnlyMemory<byte> payload, out T? value)
    {
        value = default;
        try
        {
            return Topic.Format.Read(payload, out value);
        }
        catch (Exception exception)
        {
            return exception;
        }
    }

    /// <summary>Enumerates a subscription's messages, and avoids an async state machine if a message is already
    /// buffered.</summary>
    private sealed class Reader(Subscription<T> subscription, CancellationToken cancellationToken)
        : IAsyncEnumerator<Rumor<T>>
    {
        private readonly PayloadBuffer? _room = subscription.Topic.IsBytes ? null : new PayloadBuffer();

        public Rumor<T> Current { get; private set; } = null!;

        public ValueTask<bool> MoveNextAsync() => TryMoveNext() ? new ValueTask<bool>(true) : WaitAsync();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private bool TryMoveNext()
        {
            Rumor<T>? next = subscription.Take(_room, cancellationToken);
            Current = next ?? Current;
            return next is not null;
        }

        private async ValueTask<bool> WaitAsync()
        {
            do
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (subscription.WhenFilled() is not { } filled)
                {
                    return false;
                }

                await filled.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            while (!TryMoveNext());

            return true;
        }
    }
}
