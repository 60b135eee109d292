using NodeGroups.Delivery;

namespace NodeGroups.Runtime;

/// <summary>What a subscription has missed since its start.</summary>
/// <param name="Lost">The rumors that never came.</param>
/// <param name="Dropped">Those for which there was no room.</param>
/// <param name="Unreadable">Those that could not be deserialized.</param>
/// <param name="Warnings">How often rumors may have been missed that nobody can count.</param>
/// <param name="OwnDeaths">Those warnings whose cause is that others had declared this node dead.</param>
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
