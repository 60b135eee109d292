namespace NodeGroups.Routing;

/// <summary>A search for a key's holder that bypasses its owner. It ends when it is disposed.</summary>
/// <remarks>The holder is the truth, so only a free key needs its owner.</remarks>
internal sealed class KeySearch(KeySearches searches, HolderMessage request) : IDisposable
{
    public HolderMessage Request => request;

    /// <summary>Gets the source of the first instance that answers.</summary>
    public TaskCompletionSource<NodeId> Found { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Dispose() => searches.End(this);
}
