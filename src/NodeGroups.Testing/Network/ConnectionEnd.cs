using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Testing;

/// <summary>One end of a simulated connection in a test cluster, like a socket. The network's lock guards it.</summary>
internal sealed class ConnectionEnd
{
    private readonly TransportPeer _peer;
    private bool _isClosed;
    private bool _otherKnowsOfClose;

    private ConnectionEnd(TransportPeer peer, TransportPeer other)
    {
        _peer = peer;
        Wire = new Wire(this, other.Owner.Endpoint);
    }

    public TestTransport Owner => _peer.Owner;

    public ConnectionEnd Other { get; private set; } = null!;

    /// <summary>Gets the direction from this end to the other.</summary>
    public Wire Wire { get; }

    public static (ConnectionEnd One, ConnectionEnd Other) Connect(TransportPeer one, TransportPeer other)
    {
        (ConnectionEnd first, ConnectionEnd second) = (new(one, other), new(other, one));
        (first.Other, second.Other) = (second, first);
        return (first, second);
    }

    /// <summary>Closes this end.</summary>
    /// <param name="signal">What the other end receives. With <see cref="PeerSignal.None"/> it learns nothing until it
    /// sends.</param>
    /// <param name="dropsFrames">Whether frames that have not arrived are lost.</param>
    public void Close(PeerSignal signal, bool dropsFrames)
    {
        _isClosed = true;
        if (dropsFrames)
        {
            Wire.Clear();
        }

        if (signal != PeerSignal.None)
        {
            Notify(signal);
        }
    }

    /// <summary>Receives frames, or the close of the other end.</summary>
    public void Receive(SendChunk frames, PeerSignal end)
    {
        if (end != PeerSignal.None)
        {
            _otherKnowsOfClose = true;
            Wire.Clear();
            if (!_isClosed)
            {
                _peer.Lose(end);
            }
        }
        else if (_isClosed)
        {
            frames.Return();
            Notify(PeerSignal.Reset);
        }
        else
        {
            Owner.Counters.Received(frames.Frames, frames.Length);
            Owner.Inbox.Post(
                new InboundBatch(Other.Owner.Self, frames.Memory, frames.Frames, PeerSignal.None, IsPooled: true));
        }
    }

    /// <summary>Sends more queued frames, because the wire has capacity again.</summary>
    public void OnArrived()
    {
        if (!_isClosed)
        {
            _peer.Flush();
        }
    }

    private void Notify(PeerSignal signal)
    {
        if (!_otherKnowsOfClose)
        {
            _otherKnowsOfClose = true;
            Wire.Send(signal);
        }
    }
}
