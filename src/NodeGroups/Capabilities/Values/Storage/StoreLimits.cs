using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>The limits of a data folder. Only tests change them.</summary>
internal sealed record StoreLimits
{
    /// <summary>Gets the file size up to which a file is not compacted.</summary>
    public long SwitchBytes { get; init; } = 1024 * 1024;

    /// <summary>Gets the total size of all groups' lines above which writing fails.</summary>
    public long StateBytes { get; init; } = 256 * 1024 * 1024;

    /// <summary>Gets the number of tombstones that a group keeps.</summary>
    public int Tombstones { get; init; } = ValueLimits.Tombstones;
}
