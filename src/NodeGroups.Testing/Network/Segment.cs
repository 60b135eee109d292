using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Testing;

/// <summary>Frames, or the end of a connection. It is due after a delay in the receiver's process.</summary>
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
