using System.Runtime.InteropServices;

namespace NodeGroups.Protocol;

/// <summary>A multimap: stores a list of values for each key, in insertion order.</summary>
internal sealed class ValuesByKey<TKey, TValue>
    where TKey : notnull
{
    private readonly Dictionary<TKey, List<TValue>> _values = [];

    public IReadOnlyList<TValue> this[TKey key] => _values.TryGetValue(key, out List<TValue>? values) ? values : [];

    public void Add(TKey key, TValue value)
    {
        ref List<TValue>? values = ref CollectionsMarshal.GetValueRefOrAddDefault(_values, key, out _);
        (values ??= new List<TValue>(1)).Add(value);
    }

    /// <summary>Removes a value, which must be there.</summary>
    public void Remove(TKey key, TValue value)
    {
        List<TValue> values = _values[key];
        values.Remove(value);
        if (values.Count == 0)
        {
            _values.Remove(key);
        }
    }
}
