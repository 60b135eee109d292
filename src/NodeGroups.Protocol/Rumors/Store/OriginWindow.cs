namespace NodeGroups.Gossip;

/// <summary>A sliding window that records which sequence numbers of one origin this node has seen. All rumors up to its
/// low watermark have arrived or are lost, and a bitmap marks the arrivals above it.</summary>
/// <remarks>
/// <para>The bitmap covers at most <c>size</c> numbers above the watermark. A higher number moves the window up, and
/// missing rumors that fall below the new watermark are lost.</para>
/// <para>A number more than twice <c>size</c> above the watermark is refused, so that one wrong number does not clear
/// the window. A node that really is so far behind learns the new watermark from digests. The window does not expire,
/// so duplicates are recognized as long as the origin is remembered.</para>
/// </remarks>
internal sealed class OriginWindow(int size)
{
    private ulong[] _bits = [];

    /// <summary>Gets the low watermark: the number up to which all rumors have arrived or are lost.</summary>
    public ulong Watermark { get; private set; }

    /// <summary>Gets the highest known sequence number; at least the watermark.</summary>
    public ulong Top { get; private set; }

    /// <summary>Gets the first sequence number whose loss counts. Earlier rumors were published before this node
    /// joined.</summary>
    public ulong CountFrom { get; private set; } = 1;

    private ulong Capacity => (ulong)_bits.Length * 64;

    /// <summary>Sets the first number whose loss counts, and raises the watermark until the window reaches that
    /// number.</summary>
    public void CountLossesFrom(ulong sequence)
    {
        CountFrom = sequence;
        if (sequence > (ulong)size)
        {
            RaiseWatermark(sequence - 1 - (ulong)size, lost: null);
        }
    }

    /// <summary>Returns whether a sequence is known or lost.</summary>
    public bool Knows(ulong sequence) => sequence <= Watermark || (sequence <= Top && IsSet(sequence));

    /// <summary>Counts the consecutive sequence numbers that are all known or all unknown, up to a maximum.</summary>
    public int CountAlike(ulong sequence, int most)
    {
        if (sequence > Top)
        {
            return most;
        }

        bool isKnown = Knows(sequence);
        int count = sequence <= Watermark ? (int)Math.Min((ulong)most, Watermark - sequence + 1) : 1;
        while (count < most && Knows(sequence + (ulong)count) == isKnown)
        {
            count++;
        }

        return count;
    }

    /// <summary>Records sequences that are all known or all unknown.</summary>
    /// <param name="first">The first sequence, from 1.</param>
    /// <param name="count">Their number.</param>
    /// <param name="lost">Receives the sequences that are lost because the window moved.</param>
    public WindowResult Record(ulong first, int count, List<SequenceRange>? lost)
    {
        if (Knows(first))
        {
            return WindowResult.Known;
        }

        if (first - Watermark > 2 * (ulong)size)
        {
            return WindowResult.TooFar;
        }

        ulong last = first + (ulong)count - 1;
        if (last - Watermark > (ulong)size)
        {
            RaiseWatermark(Math.Min(last - (ulong)size, first - 1), lost);
        }

        if (first == Watermark + 1)
        {
            Watermark = last;
        }
        else
        {
            EnsureCapacity(last - Watermark);
            for (ulong sequence = first; sequence <= last; sequence++)
            {
                Set(sequence);
            }
        }

        Top = Math.Max(Top, last);
        PassKnown();
        return WindowResult.New;
    }

    /// <summary>Raises the low watermark. Missing rumors up to it are lost.</summary>
    /// <param name="watermark">The new watermark. It has no effect unless it is higher.</param>
    /// <param name="lost">Receives the lost sequences that count, in their order.</param>
    public void RaiseWatermark(ulong watermark, List<SequenceRange>? lost)
    {
        while (Watermark < watermark)
        {
            ulong last = Watermark + 1;
            while (last < Math.Min(watermark, Top) && !IsSet(last + 1))
            {
                last++;
            }

            last = last > Top ? watermark : last;
            if (last >= CountFrom)
            {
                lost?.Add(new SequenceRange(Math.Max(Watermark + 1, CountFrom), last));
            }

            Watermark = last;
            Top = Math.Max(Top, Watermark);
            PassKnown();
        }
    }

    /// <summary>Copies the bitmap: bit i of word w stands for sequence Watermark + 1 + 64 w + i.</summary>
    /// <param name="wordLimit">The largest number of words.</param>
    public ulong[] CopyAbove(int wordLimit)
    {
        ulong count = Math.Min(Top - Watermark, (ulong)wordLimit * 64);
        if (count == 0)
        {
            return [];
        }

        ulong[] words = new ulong[(count + 63) / 64];
        for (ulong i = 0; i < count; i++)
        {
            if (IsSet(Watermark + 1 + i))
            {
                words[i >> 6] |= 1UL << (int)(i & 63);
            }
        }

        return words;
    }

    private bool IsSet(ulong sequence)
    {
        ulong bit = sequence % Capacity;
        return (_bits[bit >> 6] >> (int)(bit & 63) & 1) != 0;
    }

    private void Set(ulong sequence)
    {
        ulong bit = sequence % Capacity;
        _bits[bit >> 6] |= 1UL << (int)(bit & 63);
    }

    private void Clear(ulong sequence)
    {
        ulong bit = sequence % Capacity;
        _bits[bit >> 6] &= ~(1UL << (int)(bit & 63));
    }

    private void PassKnown()
    {
        while (Watermark < Top && IsSet(Watermark + 1))
        {
            Clear(Watermark + 1);
            Watermark++;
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
        for (ulong sequence = Watermark + 1; sequence <= Top && old > 0; sequence++)
        {
            ulong bit = sequence % old;
            if ((former[bit >> 6] >> (int)(bit & 63) & 1) != 0)
            {
                Set(sequence);
            }
        }
    }
}
