using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>One callback of this node.</summary>
internal sealed class CallbackEntry(Handler handler)
{
    public Handler Handler { get; } = handler;

    /// <summary>Gets or sets the end of the lease. The table's lock guards it.</summary>
    public MonotonicTime Expires { get; set; }
}
