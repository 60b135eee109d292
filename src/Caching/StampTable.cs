namespace NodeGroups.Caching;

/// <summary>Remembers the highest stamp of each recent key. Thread-safe.</summary>
/// <remarks>It keeps two generations. A forgotten key has the highest forgotten stamp, so an answer can be too high,
/// which costs a miss, but never too low.</remarks>
internal sealed class StampTable
{
    private const int GenerationLimit = 8192;
    private const int GenerationCharacterLimit = 1024 * 1024;

    private readonly Lock _lock = new();
    private Dictionary<string, long> _newer = [];
    private Dictionary<string, long> _older = [];
    private long _characters;
    private long _forgotten;

    /// <returns>The highest stamp of a key; 0 if it cannot have one.</returns>
    public long Get(string key)
    {
        lock (_lock)
        {
            return _newer.TryGetValue(key, out long stamp) || _older.TryGetValue(key, out stamp) ? stamp : _forgotten;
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
