namespace NodeGroups.Values;

/// <summary>The limits of shared values. They are constant, so that all members accept the same entries.</summary>
internal static class ValueLimits
{
    public const int KeyBytes = 256;
    public const int ValueBytes = 32 * 1024;

    /// <summary>The maximum size of <see cref="ValueEntry.UnknownFields"/>.</summary>
    public const int UnknownFieldsBytes = 1024;

    /// <summary>The number of values in a group at which writes of new keys fail.</summary>
    public const int Values = 16_384;

    /// <summary>The total size of a group's keys and values that a write must not exceed.</summary>
    public const long Bytes = 16 * 1024 * 1024;

    /// <summary>The factor by which entries from other members may exceed the limits, because both sides of a partition
    /// may have filled the group.</summary>
    public const int MergeFactor = 2;

    /// <summary>The number of tombstones that a group keeps.</summary>
    public const int Tombstones = 16_384;
}
