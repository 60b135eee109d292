using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Testing;

/// <summary>
/// The unit that a <see cref="Wire"/> delivers: a batch of frames, or the signal that the connection has closed.
/// </summary>
/// <remarks>
/// The arrival time <c>Due</c> includes <c>Delay</c>, which is the wait for a slow receiving process.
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
