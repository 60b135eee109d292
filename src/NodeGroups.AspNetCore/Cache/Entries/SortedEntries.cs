using System.Runtime.InteropServices;

namespace NodeGroups.Caching;

/// <summary>
/// A list of the distributed cache's entries, sorted by arrival (log position), or by time of change and then arrival.
/// It is stored in short segments, so that inserts and removals stay fast in a large cache.
/// </summary>
/// <param name="isByAge">Whether to sort by <see cref="CacheEntry.ChangedAt"/> first, or only by position.</param>
internal sealed class SortedEntries(bool isByAge)
{
    private const int SegmentLength = 128;

    /// <summary>No segment is empty. Each is allocated at full capacity, so that a removal allocates nothing.</summary>
    private readonly List<List<CacheEntry>> _segments = [];

    public CacheEntry? First => _segments.Count == 0 ? null : _segments[0][0];

    /// <summary>Returns the entries after a time and position. The list must not change meanwhile.</summary>
    public IEnumerable<CacheEntry> After(TimeSpan time, long position)
    {
        for ((int segment, int index) = FindAfter(time, position); segment < _segments.Count; segment++, index = 0)
        {
            for (; index < _segments[segment].Count; index++)
            {
                yield return _segments[segment][index];
            }
        }
    }

    /// <summary>Returns the entries before a time and position, nearest first. The list must not change
    /// meanwhile.</summary>
    public IEnumerable<CacheEntry> Before(TimeSpan time, long position)
    {
        (int segment, int index) = FindAfter(time, position - 1);
        while (segment > 0 || index > 0)
        {
            if (index == 0)
            {
                index = _segments[--segment].Count;
            }

            yield return _segments[segment][--index];
        }
    }

    /// <returns>The entry that follows it; null if it is the last.</returns>
    public CacheEntry? Add(CacheEntry entry)
    {
        (int segment, int index) = FindAfter(entry.ChangedAt, entry.Position);
        if (segment == _segments.Count)
        {
            if (segment == 0 || _segments[^1].Count == SegmentLength)
            {
                _segments.Add(new List<CacheEntry>(SegmentLength));
            }

            _segments[^1].Add(entry);
            return null;
        }

        if (_segments[segment].Count == SegmentLength)
        {
            Split(segment);
            return Add(entry);
        }

        _segments[segment].Insert(index, entry);
        return _segments[segment][index + 1];
    }

    /// <summary>Removes an entry if the list has it.</summary>
    public void Remove(CacheEntry entry)
    {
        (int segment, int index) = FindAfter(entry.ChangedAt, entry.Position - 1);
        if (segment == _segments.Count || _segments[segment][index] != entry)
        {
            return;
        }

        _segments[segment].RemoveAt(index);
        if (_segments[segment].Count == 0)
        {
            _segments.RemoveAt(segment);
        }

        JoinIfShort(segment);
        JoinIfShort(segment - 1);
    }

    private (int Segment, int Index) FindAfter(TimeSpan time, long position)
    {
        // Most entries are added at the end, and most pulls have nothing to read.
        if (_segments.Count == 0 || !IsAfter(_segments[^1][^1], time, position))
        {
            return (_segments.Count, 0);
        }

        int segment = 0;
        for (int end = _segments.Count - 1; segment < end;)
        {
            int middle = (segment + end) / 2;
            (segment, end) = IsAfter(_segments[middle][^1], time, position) ? (segment, middle) : (middle + 1, end);
        }

        List<CacheEntry> entries = _segments[segment];
        int index = 0;
        for (int end = entries.Count - 1; index < end;)
        {
            int middle = (index + end) / 2;
            (index, end) = IsAfter(entries[middle], time, position) ? (index, middle) : (middle + 1, end);
        }

        return (segment, index);
    }

    private bool IsAfter(CacheEntry entry, TimeSpan time, long position) =>
        isByAge && entry.ChangedAt != time ? entry.ChangedAt > time : entry.Position > position;

    private void Split(int segment)
    {
        const int Half = SegmentLength / 2;
        List<CacheEntry> second = new(SegmentLength);
        second.AddRange(CollectionsMarshal.AsSpan(_segments[segment])[Half..]);
        _segments.Insert(segment + 1, second);
        _segments[segment].RemoveRange(Half, Half);
    }

    /// <summary>Merges two short segments. Otherwise each long-lived entry could keep a whole segment
    /// allocated.</summary>
    private void JoinIfShort(int segment)
    {
        if (segment >= 0 && segment + 1 < _segments.Count
            && _segments[segment].Count + _segments[segment + 1].Count <= SegmentLength / 2)
        {
            _segments[segment].AddRange(_segments[segment + 1]);
            _segments.RemoveAt(segment + 1);
        }
    }
}
