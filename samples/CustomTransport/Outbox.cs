using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using NodeGroups;
using NodeGroups.Protocol;

namespace CustomTransportSample;

/// <summary>The frames that wait for one connection, in two lanes. Thread-safe.</summary>
internal sealed class Outbox(TransportLimits limits, Traffic traffic)
{
    private readonly Lane _membership = new(limits.MembershipQueueBytes);
    private readonly Lane _messages = new(limits.SendQueueBytes);

    // Lets the writer wait for both lanes at once.
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(1);

    /// <summary>Queues a frame. A message waits for room, whereas a probe would be useless by then.</summary>
    public async ValueTask AddAsync(byte[] frame, CancellationToken cancellationToken)
    {
        Lane lane = FrameHeader.IsMembership(frame) ? _membership : _messages;
        if (lane == _membership && lane.IsFull)
        {
            traffic.CountDropped();
            return;
        }

        if (await lane.AddAsync(frame, cancellationToken))
        {
            _wake.Writer.TryWrite(true);
        }
        else
        {
            traffic.CountDropped();
        }
    }

    /// <summary>Writes frames until this outbox is closed and empty.</summary>
    public async Task WriteToAsync(Stream stream)
    {
        await foreach (bool _ in _wake.Reader.ReadAllAsync())
        {
            while (TryTake(out byte[]? frame))
            {
                try
                {
                    await stream.WriteAsync(frame);
                    traffic.CountSent(frame.Length);
                }
                catch
                {
                    traffic.CountDropped();
                    throw;
                }
            }
        }
    }

    /// <summary>Takes no more frames. Those that are queued are still written.</summary>
    public void Close()
    {
        _membership.Close();
        _messages.Close();
        _wake.Writer.TryWrite(true);
        _wake.Writer.TryComplete();
    }

    /// <summary>Takes no more frames, and drops those that are queued.</summary>
    public void Discard()
    {
        Close();
        while (TryTake(out _))
        {
            traffic.CountDropped();
        }
    }

    // Membership comes first, or a busy node would seem dead.
    private bool TryTake([NotNullWhen(true)] out byte[]? frame) =>
        _membership.TryTake(out frame) || _messages.TryTake(out frame);
}
