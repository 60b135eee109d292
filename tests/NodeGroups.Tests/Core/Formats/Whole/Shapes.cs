using System.Collections.ObjectModel;

namespace NodeGroups.Tests.Values.Whole;

// Ordinary ways to hold a value. ValueGenerator nests them.
#pragma warning disable CA1051, CA1852, SA1401
internal record Positional<T>(T Value, int Number);

internal readonly record struct PositionalStruct<T>(T Value);

internal sealed class Settable<T>
{
    public T? Value { get; set; }

    public string Kind => Value is null ? "empty" : "full";
}

internal class PrivateSetter<T>
{
    public T? Value { get; private set; }

    public void Put(T value) => Value = value;
}

internal sealed class InheritedSetter<T> : PrivateSetter<T>;

internal sealed class GetterOnly<T>
{
    public GetterOnly()
    {
    }

    public GetterOnly(T first) => Value = first;

    public T? Value { get; }
}

internal readonly struct GetterOnlyStruct<T>(T first)
{
    public T Value { get; } = first;
}

internal sealed class ListWithoutSetter<T>
{
    public List<T> Items { get; } = [];
}

internal sealed class PublicField<T>
{
    public T? Value;
}

internal sealed class ReadOnlyField<T>
{
    public readonly T? Value;

    public ReadOnlyField()
    {
    }

    public ReadOnlyField(T first) => Value = first;
}

internal sealed class SharedEmpty<T>
{
    private static readonly List<T> s_none = [];

    public SharedEmpty() => Items = s_none;

    public SharedEmpty(T item) => Items = [item];

    public List<T> Items { get; }
}

internal sealed class Caseless<T>
{
    public Dictionary<string, T> Items { get; set; } = new(StringComparer.OrdinalIgnoreCase);
}

internal sealed class ObjectField<T>
{
    public object? Tag;

    public T? Value { get; set; }
}

internal sealed class Cached<T>
{
    private string? _text;

    public T? Value { get; set; }

    public string Text => _text ??= Value is null ? "empty" : "full";
}

internal sealed record Stateless<T>(T Value) : Positional<T>(Value, 1);

internal sealed record Derived<T>(T Value, int Extra) : Positional<T>(Value, 1);

internal sealed class ListView<T>
{
    private readonly List<T> _lines = [];

    public int Number { get; set; }

    public IReadOnlyList<T> Lines => _lines;

    public void Add(T line) => _lines.Add(line);
}

internal sealed class Page<T> : Collection<T>
{
    public int Total { get; set; }
}

internal interface IHolder<out T>
{
    T? Value { get; }
}

internal sealed record Holder<T>(T Value) : IHolder<T>;

internal sealed class Secret<T>
{
    private T? _value;

    public void Put(T value) => _value = value;

    public T? Take() => _value;
}

internal sealed class Unbound<T>(T first)
{
    public T Value { get; } = first;
}
#pragma warning restore CA1051, CA1852, SA1401
