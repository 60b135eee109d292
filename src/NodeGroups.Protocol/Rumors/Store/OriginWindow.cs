namespace NodeGroups.Gossip;

/// <summary>The known sequences of one origin: all up to a floor, and a bitmap of those above it.</summary>
/// <remarks>
/// The bitmap covers at most <c>size</c> sequences. One up to twice as far above the floor moves the window, and the
/// missing ones that fall below the floor are lost. One still farther is refused, so that a single wrong number does
/// not clear the window. A node that is so far behind learns the new floor from its peers' digests. The window does not
/// expire, so old sequences are always recognized.
/// </remarks>
internal sealed class OriginWindow(int size)
{
    private ulong[] _bits = [];

    /// <summary>Gets the sequence up to which all are known or lost.</summary>
    public ulong Floor { get; private set; }

    /// <summary>Gets the highest known sequence; the floor if none is above it.</summary>
    public ulong Top { get; private set; }

    /// <summary>Gets the first sequence whose loss counts. Earlier ones were published before this node took
    /// part.</summary>
    public ulong CountFrom { get; private set; } = 1;

    private ulong Capacity => (ulong)_bits.Length * 64;

    /// <summary>Sets the first sequence whose loss counts, and raises the floor until the window contains it.</summary>
    public void CountLossesFrom(ulong sequence)
    {
        CountFrom = sequence;
        if (sequence > (ulong)size)
        {
            RaiseFloor(sequence - (ulong)size);
        }
    }

    /// <summary>Returns whether a sequence is known or lost.</summary>
    public bool Knows(ulong sequence) => sequence <= Floor || (sequence <= Top && IsSet(sequence));

    /// <summary>Records a sequence.</summary>
    /// <param name="sequence">The sequence, from 1.</param>
    /// <param name="lost">The number of sequences lost because the window moved.</param>
    public WindowMark Mark(ulong sequence, out ulong lost)
    {
        lost = 0;
        if (Knows(sequence))
        {
            return WindowMark.Known;
        }

        ulong distance = sequence - Floor;
        if (distance > 2 * (ulong)size)
        {
            return WindowMark.TooFar;
        }

        if (distance > (ulong)size)
        {
            lost = RaiseFloor(sequence - (ulong)size);
        }

        if (sequence == Floor + 1)
        {
            Floor = sequence;
            Top = Math.Max(Top, Floor);
            RaiseFloor();
            return WindowMark.New;
        }

        EnsureCapacity(sequence - Floor);
        Set(sequence);
        Top = Math.Max(Top, sequence);
        return WindowMark.New;
    }

    /// <summary>Counts the known sequences from one on, up to a number.</summary>
    public int CountKnown(ulong sequence, int most)
    {
        int count = sequence <= Floor ? (int)Math.Min((ulong)most, Floor - sequence + 1) : 0;
        while (count < most && Knows(sequence + (ulong)count))
        {
            count++;
        }

        return count;
    }

    /// <summary>Records sequences that follow the top, as far as the window need not move for them.</summary>
    /// <returns>The number of sequences recorded.</returns>
    public int MarkNext(ulong sequence, int most)
    {
        if (sequence != Top + 1)
        {
            return 0;
        }

        if (Top == Floor)
        {
            Top = Floor += (ulong)most;
            return most;
        }

        int count = (int)Math.Min((ulong)most, (ulong)size - (Top - Floor));
        EnsureCapacity(Top - Floor + (ulong)count);
        for (int i = 0; i < count; i++)
        {
            Set(++Top);
        }

        return count;
    }

    /// <summary>Raises the floor. Missing sequences below it are lost.</summary>
    /// <param name="floor">The new floor. One that is not above the present floor has no effect.</param>
    /// <returns>The number of lost sequences that count.</returns>
    public ulong RaiseFloor(ulong floor)
    {
        if (floor <= Floor)
        {
            return 0;
        }

        ulong lost = 0;
        ulong last = Math.Min(floor, Top);
        for (ulong sequence = Floor + 1; sequence <= last; sequence++)
        {
            if (IsSet(sequence))
            {
                Clear(sequence);
            }
            else if (sequence >= CountFrom)
            {
                lost++;
            }
        }

        ulong from = Math.Max(Math.Max(Top, Floor) + 1, CountFrom);
        if (floor >= from)
        {
            lost += floor - from + 1;
        }

        Floor = floor;
        Top = Math.Max(Top, floor);
        RaiseFloor();
        return lost;
    }

    /// <summary>Copies the bitmap: bit i of word w stands for sequence Floor + 1 + 64 w + i.</summary>
    /// <param name="wordLimit">The largest number of words.</param>
    public ulong[] CopyAbove(int wordLimit)
    {
        ulong count = Math.Min(Top - Floor, (ulong)wordLimit * 64);
        if (count == 0)
        {
            return [];
        }

        ulong[] words = new ulong[(count + 63) / 64];
        for (ulong i = 0; i < count; i++)
        {
            if (IsSet(Floor + 1 + i))
            {
                words[i >> 6] |= 1UL << (int)(i & 63);
            }
        }

        return words;
    }

    private bool IsSet(ulong sequence)
    {
        ulong place = sequence % Capacity;
        return (_bits[place >> 6] >> (int)(place & 63) & 1) != 0;
    }

    private void Set(ulong sequence)
    {
        ulong place = sequence % Capacity;
        _bits[place >> 6] |= 1UL << (int)(place & 63);
    }

    private void Clear(ulong sequence)
    {
        ulong place = sequence % Capacity;
        _bits[place >> 6] &= ~(1UL << (int)(place & 63));
    }

    private void RaiseFloor()
    {
        while (Floor < Top && IsSet(Floor + 1))
        {
            Clear(Floor + 1);
            Floor++;
        }
    }

    private void EnsureCapacity(ulong count)
    {
        ulong old = Capacity;
        if (count <= old)
        {
            return;
        }

        ulong capacity = Math.Min(Math.Max(count, old * 2), (ulong)size);
        ulong[] former = _bits;
        _bits = new ulong[(capacity + 63) / 64];
        for (ulong sequence = Floor + 1; sequence <= Top && old > 0; sequence++)
        {
            ulong place = sequence % old;
            if ((former[place >> 6] >> (int)(place & 63) & 1) != 0)
            {
                Set(sequence);
            }
        }
    }
}
