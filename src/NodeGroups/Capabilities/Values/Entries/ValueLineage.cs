using NodeGroups.Protocol;

namespace NodeGroups.Values;

/// <summary>Records which writes a copy of a group's shared values has seen, by tracking the earlier copies from which
/// it descends. Immutable.</summary>
/// <remarks>
/// <para>If a data folder has a value that the members lack, the value was either removed or never reached them. The
/// lineages of the folder and the members tell which.</para>
/// <para>A lineage is a list of <i>eras</i>, and resembles a version vector. An era is a history of writes with a
/// random ID. A node starts an era when it finds no complete copy to fetch. A copy that receives all entries of another
/// copy inherits its eras.</para>
/// <para>Each era has an end: the timestamp up to which the copy has the era's writes. In a running node, the current
/// era's end is open. When the copy is read from a data folder, that end becomes the newest stored timestamp.</para>
/// </remarks>
internal sealed class ValueLineage
{
    /// <summary>The number of eras to keep. The eras that end last are kept.</summary>
    public const int EraLimit = 16;

    private const ulong Open = ulong.MaxValue;

    private readonly List<Era> _eras = [];

    private ValueLineage(List<Era> eras)
    {
        // LINQ is avoided, because each node would have to compile it for these types at startup.
        eras.Sort(static (x, y) => x.End != y.End ? y.End.CompareTo(x.End) : x.Id.CompareTo(y.Id));
        foreach (Era era in eras)
        {
            if (_eras.Count < EraLimit && Find(era.Id) is null)
            {
                _eras.Add(era);
            }
        }

        Words = new ulong[2 * _eras.Count];
        for (int i = 0; i < _eras.Count; i++)
        {
            (Words[2 * i], Words[(2 * i) + 1]) = _eras[i];
            Hash = DeterministicRandom.Mix(DeterministicRandom.Mix(Hash ^ _eras[i].Id) ^ _eras[i].End);
        }
    }

    public static ValueLineage Empty { get; } = new([]);

    /// <summary>Gets the id and the end of each era, as they are sent and stored.</summary>
    public ulong[] Words { get; }

    public ulong Hash { get; }

    public static ValueLineage FromWords(ulong[] words)
    {
        List<Era> eras = [];
        for (int i = 0; i + 1 < words.Length; i += 2)
        {
            eras.Add(new Era(words[i], words[i + 1]));
        }

        return new ValueLineage(eras);
    }

    /// <summary>Starts an era, unless one is open.</summary>
    public ValueLineage EnsureOpen(ulong id) => _eras is [{ End: Open }, ..] ? this : new([.. _eras, new(id, Open)]);

    /// <summary>Ends the open eras with a stamp.</summary>
    public ValueLineage EndAt(ulong stamp) =>
        new(_eras.ConvertAll(era => era.End == Open ? era with { End = Math.Min(stamp, Open - 1) } : era));

    /// <returns>The lineage of a copy that has the entries of both copies; this instance if nothing changes.</returns>
    public ValueLineage Merge(ValueLineage other)
    {
        ValueLineage merged = new([.. _eras, .. other._eras]);
        return merged.Hash == Hash ? this : merged;
    }

    /// <summary>Returns the stamp up to which this copy has received all writes of the other copy; 0 if they share no
    /// era.</summary>
    public ulong FindCovered(ValueLineage other)
    {
        ulong covered = ulong.MaxValue;
        bool isRelated = false;
        foreach (Era era in other._eras)
        {
            ulong end = Find(era.Id)?.End ?? 0;
            bool mayBeDisplaced = end == 0 && _eras.Count == EraLimit && era.End <= _eras[^1].End;
            isRelated |= end > 0;
            if (end < era.End && !mayBeDisplaced)
            {
                covered = Math.Min(covered, end);
            }
        }

        return isRelated ? covered : 0;
    }

    private Era? Find(ulong id) => _eras.Find(era => era.Id == id);

    private sealed record Era(ulong Id, ulong End);
}
