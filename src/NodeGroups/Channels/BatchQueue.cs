using NodeGroups.Runtime;

namespace NodeGroups.Channels;

/// <summary>The unconfirmed messages for one member, packed into numbered batches. Not thread-safe.</summary>
/// <param name="batchBytes">The size of a batch.</param>
internal sealed class BatchQueue(int batchBytes)
{
    private readonly Queue<Batch> _batches = [];

    /// <summary>The batch that takes further messages. One that was sent never changes: it may be sent again.</summary>
    private Batch? _open;

    /// <summary>Gets the number of the oldest batch, or of the next if there is none.</summary>
    public ulong FirstSequence { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>Gets the number of messages that end in the queue.</summary>
    public int Messages { get; private set; }

    public bool IsEmpty => _batches.Count == 0;

    public void Add(ReadOnlyMemory<byte> message)
    {
        bool isFirst = true;
        bool isLast;
        do
        {
            if (_open is null || _open.Length + BatchPart.HeaderBytes >= batchBytes)
            {
                _batches.Enqueue(_open = new Batch(BufferPool.Shared.Rent(batchBytes)));
            }

            int length = Math.Min(message.Length, batchBytes - _open.Length - BatchPart.HeaderBytes);
            isLast = length == message.Length;
            int written = new BatchPart(message[..length], isFirst, isLast).WriteTo(_open.Buffer.AsSpan(_open.Length));
            _open.Length += written;
            Bytes += written;
            message = message[length..];
            isFirst = false;
        }
        while (!isLast);

        _open.Messages++;
        Messages++;
    }

    /// <summary>Closes the oldest batch for further messages.</summary>
    /// <returns>Its bytes, which are valid until it is removed.</returns>
    public ReadOnlyMemory<byte> SealFirst()
    {
        Batch first = _batches.Peek();
        _open = _open == first ? null : _open;
        return first.Buffer.AsMemory(0, first.Length);
    }

    /// <returns>The number of messages that ended in the batch.</returns>
    public int RemoveFirst()
    {
        Batch first = _batches.Dequeue();
        _open = _open == first ? null : _open;
        FirstSequence++;
        Bytes -= first.Length;
        Messages -= first.Messages;
        BufferPool.Shared.Return(first.Buffer);
        return first.Messages;
    }

    /// <summary>Removes all batches, and numbers the next ones from 0.</summary>
    /// <returns>The number of messages removed.</returns>
    public int Reset()
    {
        int messages = Messages;
        while (!IsEmpty)
        {
            RemoveFirst();
        }

        FirstSequence = 0;
        return messages;
    }

    /// <summary>Numbers the next batches for a new receiver. If that removes any, an empty batch with a number too high
    /// takes their place, so that the receiver notices the gap even if no message follows.</summary>
    /// <returns>The number of messages removed.</returns>
    public int Restart()
    {
        int messages = Reset();
        if (messages > 0)
        {
            FirstSequence = 1;
            _batches.Enqueue(_open = new Batch(BufferPool.Shared.Rent(batchBytes)));
        }

        return messages;
    }

    private sealed class Batch(byte[] buffer)
    {
        public byte[] Buffer => buffer;

        public int Length { get; set; }

        public int Messages { get; set; }
    }
}
