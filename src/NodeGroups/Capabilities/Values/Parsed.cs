namespace NodeGroups.Values;

/// <summary>Caches the result of deserializing a shared value. Readers can use different types, so the results form a
/// linked list, with one item per JSON format. An object of this base class records a failure.</summary>
internal class Parsed(object format, Parsed? next)
{
    /// <summary>The maximum length of the list, in case a program creates a new map definition for each use.</summary>
    public const int DepthLimit = 4;

    public int Depth { get; } = 1 + (next?.Depth ?? 0);

    public Parsed? Find(object wanted) => wanted == format ? this : next?.Find(wanted);
}

/// <summary>Caches a shared value that was successfully deserialized as <typeparamref name="T"/>.</summary>
internal sealed class Parsed<T>(object format, Parsed? next, T value) : Parsed(format, next)
{
    public T Value => value;
}
