namespace NodeGroups.Gossip;

/// <summary>Indexes the retained rumors of one origin by sequence number.</summary>
/// <remarks>The runs (batches of consecutive rumors) are in a sorted ring buffer. Nearly all are added at its end and
/// removed at its start. For other positions, the shorter side is shifted.</remarks>
internal sealed class RetainedRumors
{
    private const int InitialSlots = 4;

    /// <summary>The most slots that are kept while the buffer is empty.</summary>
    private const int EmptyLimit = 256;

    private (ulong Last, StoredRun Run)[] _slots = [];
    private int _start;
    private int _runs;

    public int Count { get; private set; }

    /// <summary>Gets the smallest number; 0 if there is none.</summary>
    public ulong Oldest => _runs == 0 ? 0 : At(0).Run.Sequence;

    /// <summary>Finds the run of a rumor.</summary>
    public StoredRun? Find(ulong sequence) =>
        Search(sequence) is int index && index < _runs && At(index).Run.Sequence <= sequence ? At(index).Run : null;

    /// <summary>Adds rumors that are not there yet.</summary>
    public void Add(StoredRun run)
    {
        if (_runs == _slots.Length)
        {
            Grow();
        }

        int index = Search(run.Sequence);
        if (index < _runs / 2)
        {
            _start--;
            Move(from: 1, to: 0, count: index);
        }
        else
        {
            Move(from: index, to: index + 1, count: _runs - index);
        }

        At(index) = (run.Sequence + (ulong)run.Count - 1, run);
        _runs++;
        Count += run.Count;
    }

    /// <summary>Removes the first rumors of a run, which still has them.</summary>
    public void Remove(StoredRun run, int count)
    {
        Count -= count;
        if (count < run.Count)
        {
            return;
        }

        int index = At(0).Run == run ? 0 : Search(run.Sequence);
        if (index < --_runs / 2)
        {
            Move(from: 0, to: 1, count: index);
            At(0) = default;
            _start++;
        }
        else
        {
            Move(from: index + 1, to: index, count: _runs - index);
            At(_runs) = default;
        }

        _slots = _runs == 0 && _slots.Length > EmptyLimit ? [] : _slots;
    }

    private ref (ulong Last, StoredRun Run) At(int index) => ref _slots[(_start + index) & (_slots.Length - 1)];

    /// <summary>Finds the first run that does not end before a number. It searches from the end in growing steps, as
    /// most numbers are recent.</summary>
    private int Search(ulong sequence)
    {
        int high = _runs;
        int step = 1;
        for (; step <= high && At(high - step).Last >= sequence; step *= 2)
        {
            high -= step;
        }

        for (int low = Math.Max(0, high - step + 1); low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = At(middle).Last >= sequence ? (low, middle) : (middle + 1, high);
        }

        return high;
    }

    private void Move(int from, int to, int count)
    {
        for (int i = 0; i < count; i++)
        {
            int offset = to < from ? i : count - 1 - i;
            At(to + offset) = At(from + offset);
        }
    }

    private void Grow()
    {
        (ulong, StoredRun)[] larger = new (ulong, StoredRun)[Math.Max(InitialSlots, 2 * _runs)];
        for (int i = 0; i < _runs; i++)
        {
            larger[i] = At(i);
        }

        (_slots, _start) = (larger, 0);
    }
}
