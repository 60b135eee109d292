namespace NodeGroups.Trials;

/// <summary>The size of one table of the nodes: of all nodes, the largest.</summary>
/// <param name="Name">The table.</param>
/// <param name="First">The entries at the end of the first day.</param>
/// <param name="Last">The entries at the end of the last day.</param>
/// <param name="Nodes">The number of nodes.</param>
internal sealed record TableGrowth(string Name, int First, int Last, int Nodes)
{
    /// <summary>Gets a value indicating whether the table has grown by more than chance explains: the days are equal
    /// but for the moments at which things happen, and a node may have met few or all of the others.</summary>
    public bool HasGrown => Last > First + Math.Max(Nodes, First / 4);
}
