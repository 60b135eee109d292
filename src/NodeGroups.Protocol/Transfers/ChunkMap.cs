namespace NodeGroups.Gossip;

/// <summary>A bitmap that represents a set of chunks of one large payload.</summary>
internal sealed class ChunkMap(int count)
{
    private readonly ulong[] _words = new ulong[(count + 63) / 64];

    public int SetCount { get; private set; }

    public bool IsFull => SetCount == count;

    /// <summary>Returns whether a chunk is in a set that has the format of <see cref="ToWords"/>.</summary>
    public static bool Has(IReadOnlyList<ulong> words, int chunk) =>
        chunk >> 6 < words.Count && (words[chunk >> 6] >> (chunk & 63) & 1) != 0;

    public bool Has(int chunk) => (_words[chunk >> 6] >> (chunk & 63) & 1) != 0;

    /// <summary>Adds a chunk; returns false if it was in the set.</summary>
    public bool TryAdd(int chunk)
    {
        if (Has(chunk))
        {
            return false;
        }

        _words[chunk >> 6] |= 1UL << (chunk & 63);
        SetCount++;
        return true;
    }

    /// <summary>Adds every chunk.</summary>
    public void Fill()
    {
        for (int i = 0; i < count; i++)
        {
            TryAdd(i);
        }
    }

    public void Clear()
    {
        Array.Clear(_words);
        SetCount = 0;
    }

    /// <summary>Copies the set: bit i of word w stands for chunk 64 w + i.</summary>
    public ulong[] ToWords() => [.. _words];
}
