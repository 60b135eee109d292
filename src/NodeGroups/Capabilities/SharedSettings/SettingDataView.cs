using System.Collections;

namespace NodeGroups.Values;

/// <summary>A read-only dictionary of the shared settings, which serves as the configuration provider's <c>Data</c>. A
/// validating thread sees the candidate settings, and other threads see the settings that are in effect.</summary>
/// <param name="current">Returns the settings for the calling thread.</param>
/// <param name="onRead">Receives each path that is looked up.</param>
internal sealed class SettingDataView(Func<IDictionary<string, string?>> current, Action<string> onRead)
    : IDictionary<string, string?>
{
    public int Count => current().Count;

    public bool IsReadOnly => true;

    public ICollection<string> Keys => current().Keys;

    public ICollection<string?> Values => current().Values;

    public string? this[string key]
    {
        get => current()[key];
        set => throw new NotSupportedException();
    }

    public bool TryGetValue(string key, out string? value)
    {
        onRead(key);
        return current().TryGetValue(key, out value);
    }

    public bool ContainsKey(string key) => current().ContainsKey(key);

    public bool Contains(KeyValuePair<string, string?> item) => current().Contains(item);

    public void CopyTo(KeyValuePair<string, string?>[] array, int arrayIndex) => current().CopyTo(array, arrayIndex);

    public IEnumerator<KeyValuePair<string, string?>> GetEnumerator() => current().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public void Add(string key, string? value) => throw new NotSupportedException();

    public void Add(KeyValuePair<string, string?> item) => throw new NotSupportedException();

    public bool Remove(string key) => throw new NotSupportedException();

    public bool Remove(KeyValuePair<string, string?> item) => throw new NotSupportedException();

    public void Clear() => throw new NotSupportedException();
}
