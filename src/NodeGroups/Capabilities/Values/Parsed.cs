namespace NodeGroups.Values;

/// <summary>Records that a format has read an entry. This type itself stands for a value that did not fit.</summary>
/// <param name="format">The format.</param>
/// <param name="next">What other formats have made of the entry; null for none.</param>
internal class Parsed(object format, Parsed? next)
{
    /// <summary>The most results that an entry keeps, in case a program describes its map anew for each use.</summary>
    public const int DepthLimit = 4;

    public int Depth { get; } = 1 + (next?.Depth ?? 0);

    public Parsed? Find(object wanted) => wanted == format ? this : next?.Find(wanted);
}

/// <summary>The value that a format has read from an entry.</summary>
internal sealed class Parsed<T>(object format, Parsed? next, T value) : Parsed(format, next)
{
    public T Value => value;
}
