namespace NodeGroups.Values;

/// <summary>A node in the linked list that caches how each format deserialized a shared value. An instance of this base
/// class records a failure.</summary>
internal class Parsed(object format, Parsed? next)
{
    /// <summary>The maximum length of the list, in case a program creates a new map definition for each use.</summary>
    public const int DepthLimit = 4;

    public int Depth { get; } = 1 + (next?.Depth ?? 0);

    public Parsed? Find(object wanted) => wanted == format ? this : next?.Find(wanted);
}

/// <summary>A cached shared value that one format deserialized successfully.</summary>
internal sealed class Parsed<T>(object format, Parsed? next, T value) : Parsed(format, next)
{
    public T Value => value;
}
