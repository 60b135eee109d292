using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>The limits of a data folder. Only tests change them.</summary>
internal sealed record StoreLimits
{
    /// <summary>Gets the size up to which a file is never rewritten.</summary>
    public long SwitchBytes { get; init; } = 1024 * 1024;

    /// <summary>Gets the size of the lines of all groups above which nothing is written.</summary>
    public long StateBytes { get; init; } = 256 * 1024 * 1024;

    /// <summary>Gets the number of marks that a group keeps.</summary>
    public int Marks { get; init; } = ValueLimits.Marks;
}
