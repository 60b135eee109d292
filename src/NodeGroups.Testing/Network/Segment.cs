using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Testing;

/// <summary>
/// The unit that a <see cref="Wire"/> delivers: a batch of frames, or the signal that the connection has closed.
/// </summary>
/// <remarks>
/// <c>Due</c> is the arrival time. <c>Delay</c> is the part of the wait that a slow receiving process causes.
/// </remarks>
internal readonly record struct Segment(SendChunk Frames, PeerSignal End, TimeSpan Due = default, TimeSpan Delay = default)
{
    public void Drop()
    {
        if (End == PeerSignal.None)
        {
            Frames.Return();
        }
    }
}
