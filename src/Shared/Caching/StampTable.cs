namespace NodeGroups.Caching;

/// <summary>
/// A bounded map from recently updated cache keys to their highest timestamp or sequence number. Thread-safe.
/// </summary>
/// <remarks>It keeps two generations, and forgets the older one when the newer is full.</remarks>
internal sealed class StampTable
{
    private const int GenerationLimit = 8192;
    private const int GenerationCharacterLimit = 1024 * 1024;

    private readonly Lock _lock = new();
    private Dictionary<string, long> _newer = [];
    private Dictionary<string, long> _older = [];
    private long _characters;
    private long _forgotten;

    /// <summary>Gets the highest stamp that a forgotten key had.</summary>
    public long Forgotten => Volatile.Read(ref _forgotten);

    /// <returns>The highest stamp of a key; 0 if it has none, or is forgotten.</returns>
    public long Get(string key)
    {
        lock (_lock)
        {
            return _newer.TryGetValue(key, out long stamp) || _older.TryGetValue(key, out stamp) ? stamp : 0;
        }
    }

    /// <returns>The key's stamp before this call.</returns>
    public long Raise(string key, long stamp)
    {
        lock (_lock)
        {
            long previous = Get(key);
            if (!_newer.ContainsKey(key))
            {
                if (_newer.Count == GenerationLimit || _characters > GenerationCharacterLimit)
                {
                    _forgotten = _older.Values.Append(_forgotten).Max();
                    _older.Clear();
                    (_older, _newer, _characters) = (_newer, _older, 0);
                }

                _characters += key.Length;
            }

            _newer[key] = Math.Max(previous, stamp);
            return previous;
        }
    }
}
