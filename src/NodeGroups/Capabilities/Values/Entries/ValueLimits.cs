namespace NodeGroups.Values;

/// <summary>The limits of shared values. They are constant, so that all members accept the same entries.</summary>
internal static class ValueLimits
{
    public const int KeyBytes = 256;
    public const int ValueBytes = 32 * 1024;

    /// <summary>The size of <see cref="ValueEntry.LaterFields"/>.</summary>
    public const int LaterFieldsBytes = 1024;

    /// <summary>The number of values to which a writer can fill a group.</summary>
    public const int Values = 16_384;

    /// <summary>The size of keys and values to which a writer can fill a group.</summary>
    public const long Bytes = 16 * 1024 * 1024;

    /// <summary>How many times as much a member accepts from others: both sides of a cut may have filled the
    /// group.</summary>
    public const int MergeFactor = 2;

    /// <summary>The number of marks that a group keeps.</summary>
    public const int Marks = 16_384;
}
