using NodeGroups.Delivery;

namespace NodeGroups.Runtime;

/// <summary>A snapshot of how many messages a subscription has missed since it was created, by cause.</summary>
/// <param name="Lost">The rumors that never came.</param>
/// <param name="Dropped">The rumors that did not fit into the buffer.</param>
/// <param name="Unreadable">The rumors that could not be deserialized.</param>
/// <param name="Warnings">How often an unknown number of rumors may have been missed.</param>
/// <param name="OwnDeaths">How many of the warnings arose because others declared this node dead.</param>
internal readonly record struct LossCounts(long Lost, long Dropped, long Unreadable, long Warnings, long OwnDeaths)
{
    public LossReport ReportSince(LossCounts earlier) => new()
    {
        Lost = Lost - earlier.Lost,
        Dropped = Dropped - earlier.Dropped,
        Unreadable = Unreadable - earlier.Unreadable,
        MayHaveLostMore = Warnings != earlier.Warnings,
        WasDeclaredDead = OwnDeaths != earlier.OwnDeaths,
    };
}
