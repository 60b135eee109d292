namespace NodeGroups.Trials;

/// <summary>What the healthy readers of one instance have missed of an import.</summary>
/// <param name="Missed">The published messages that they have not received.</param>
/// <param name="Unreported">The missed messages that no loss report covers, or that a full buffer has dropped.</param>
/// <param name="Disordered">The messages that have arrived twice or out of order.</param>
internal sealed record ImportResult(long Missed, long Unreported, long Disordered)
{
    /// <param name="hasRunOutOfMemory">Whether a healthy instance has had an <see cref="OutOfMemoryException"/>, which
    /// is the only accepted cause of a loss.</param>
    public bool IsAcceptable(bool hasRunOutOfMemory) =>
        Unreported == 0 && Disordered == 0 && (Missed == 0 || hasRunOutOfMemory);
}
