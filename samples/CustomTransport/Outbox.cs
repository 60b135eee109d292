using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using NodeGroups;
using NodeGroups.Protocol;

namespace CustomTransportSample;

/// <summary>Queues the outgoing frames of one connection in two lanes, so that membership frames can overtake messages.
/// Thread-safe.</summary>
internal sealed class Outbox(TransportLimits limits, Traffic traffic)
{
    private readonly Lane _membership = new(limits.MembershipQueueBytes);
    private readonly Lane _messages = new(limits.SendQueueBytes);

    // Lets the writer wait for both lanes at once.
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(1);

    /// <summary>Queues a frame. If its lane is full, a message waits, but a membership frame is dropped, because a late
    /// probe is useless.</summary>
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

    /// <summary>Stops accepting frames. Queued frames are still written.</summary>
    public void Close()
    {
        _membership.Close();
        _messages.Close();
        _wake.Writer.TryWrite(true);
        _wake.Writer.TryComplete();
    }

    /// <summary>Stops accepting frames, and drops the queued frames.</summary>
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
