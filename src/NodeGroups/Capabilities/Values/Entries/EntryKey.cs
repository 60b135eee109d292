using NodeGroups.Protocol;

namespace NodeGroups.Values;

/// <summary>Identifies a shared value within a group: the name of a map, and a key in that map.</summary>
/// <remarks>Members compare their entries by hash <see cref="Bucket"/> and in this type's sort order, so no version may
/// change either.</remarks>
internal readonly struct EntryKey(string map, string key) : IEquatable<EntryKey>, IComparable<EntryKey>
{
    public const int Buckets = 64;

    /// <summary>The map in the group <c>all</c> that holds each member's tags, keyed by member ID.</summary>
    public const string TagsMap = "nodegroups.tags";

    /// <summary>The map in the group <c>all</c> that holds the shared settings, keyed by configuration path.</summary>
    public const string SettingsMap = "configuration";

    public string Map { get; } = map;

    public string Key { get; } = key;

    /// <summary>Gets a hash that is the same in every process.</summary>
    public ulong Hash { get; } = HashOf(key, HashOf(map, 0xCBF29CE484222325));

    public int Bucket => (int)(Hash >> 58);

    public bool IsTags => Map == TagsMap;

    /// <summary>Gets whether the map name is valid, and the key is non-empty Unicode within the size limit.</summary>
    public bool IsValid => NameRules.IsValid(Map) && Utf8Text.CountBytes(Key) is > 0 and <= ValueLimits.KeyBytes;

    public bool Equals(EntryKey other) => Hash == other.Hash && Key == other.Key && Map == other.Map;

    public override bool Equals(object? obj) => obj is EntryKey other && Equals(other);

    // The stable hash alone is unsafe: keys may come from users, who could choose keys that collide.
    public override int GetHashCode() => HashCode.Combine(Key, Hash);

    public int CompareTo(EntryKey other) =>
        Hash != other.Hash ? Hash.CompareTo(other.Hash)
        : Map != other.Map ? string.CompareOrdinal(Map, other.Map)
        : string.CompareOrdinal(Key, other.Key);

    public override string ToString() => $"{Map}/{Key}";

    /// <summary>Continues a hash with FNV-1a over UTF-16, and mixes the result.</summary>
    private static ulong HashOf(string text, ulong hash)
    {
        foreach (char character in text)
        {
            hash = (hash ^ character) * 0x100000001B3;
        }

        return DeterministicRandom.Mix(hash);
    }
}
