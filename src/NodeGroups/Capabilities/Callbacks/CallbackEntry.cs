using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>A remote callback that this node has registered: its handler, and the time at which its lease
/// expires.</summary>
internal sealed class CallbackEntry(Handler handler)
{
    public Handler Handler { get; } = handler;

    /// <summary>Gets or sets the end of the lease. The table's lock guards it.</summary>
    public MonotonicTime Expires { get; set; }
}
