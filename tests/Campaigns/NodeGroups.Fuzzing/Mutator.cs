namespace NodeGroups.Fuzzing;

/// <summary>Damages inputs at random. The same seed and inputs give the same results. Not thread-safe.</summary>
internal sealed class Mutator(ulong seed)
{
    /// <summary>The length up to which most inputs grow.</summary>
    private const int UsualBytes = 512;

    /// <summary>The length up to which one input in <see cref="LongInterval"/> grows.</summary>
    private const int LongBytes = 65_536;

    private const int LongInterval = 1024;

    /// <summary>Numbers at which lengths and counts change their meaning.</summary>
    private static readonly ulong[] s_numbers =
    [
        0, 1, 0x7F, 0x80, 0xFF, 0x100, 0x7FFF, 0x8000, 0xFFFF, 0x7FFF_FFFF, 0x8000_0000, 0xFFFF_FFFF, long.MaxValue,
        1UL << 63, ulong.MaxValue,
    ];

    private readonly byte[] _bytes = new byte[2 * LongBytes];
    private ulong _state = seed;
    private int _length;
    private int _limit;

    /// <summary>Returns a number from 0 to <paramref name="limit"/> − 1 (SplitMix64).</summary>
    public int Below(int limit)
    {
        ulong mixed = unchecked(_state += 0x9E37_79B9_7F4A_7C15);
        mixed = unchecked((mixed ^ (mixed >> 30)) * 0xBF58_476D_1CE4_E5B9);
        mixed = unchecked((mixed ^ (mixed >> 27)) * 0x94D0_49BB_1331_11EB);
        return (int)(((mixed ^ (mixed >> 31)) >> 33) * (ulong)limit >> 31);
    }

    /// <summary>Returns a damaged copy of one of some inputs.</summary>
    public byte[] Next(IReadOnlyList<byte[]> inputs, Action<byte[]>? seal)
    {
        byte[] parent = inputs[Below(inputs.Count)];
        for (int i = 0; i < 8 && parent.Length > UsualBytes; i++)
        {
            // Long inputs take long: most turns go to others.
            parent = inputs[Below(inputs.Count)];
        }

        _length = Math.Min(parent.Length, LongBytes);
        _limit = Below(LongInterval) == 0 ? LongBytes : Math.Max(UsualBytes, _length);
        parent.AsSpan(0, _length).CopyTo(_bytes);
        do
        {
            Change(inputs);
        }
        while (Below(3) != 0);

        byte[] changed = _bytes.AsSpan(0, _length).ToArray();
        if (Below(16) != 0)
        {
            seal?.Invoke(changed);
        }

        return changed;
    }

    private void Change(IReadOnlyList<byte[]> inputs)
    {
        int at = Below(_length + 1);
        int count = Math.Min(_length - at, 1 + Below(Below(4) == 0 ? _length + 1 : 16));
        switch (Below(10))
        {
            case 0 when at < _length:
                _bytes[at] ^= (byte)(1 << Below(8));
                break;
            case 1 when at < _length:
                _bytes[at] = (byte)Below(256);
                break;
            case 2 when at < _length:
                _bytes[at] += (byte)(Below(17) - 8);
                break;
            case 3:
                WriteNumber(at);
                break;
            case 4:
                Remove(at, count);
                break;
            case 5 when count > 0:
                Repeat(at, count);
                break;
            case 6 or 7:
                Splice(inputs[Below(inputs.Count)], at);
                break;
            case 8 when Below(4) == 0:
                _length = at;
                break;
            case 9 when at < _length && Below(4) == 0:
                // One level deeper, many times.
                Repeat(at, 1);
                break;
        }
    }

    private void WriteNumber(int at)
    {
        ulong number = s_numbers[Below(s_numbers.Length)];
        int size = Math.Min(1 << Below(4), _length - at);
        for (int i = 0; i < size; i++)
        {
            _bytes[at + i] = (byte)(number >> (8 * i));
        }
    }

    private void Remove(int at, int count)
    {
        _bytes.AsSpan(at + count, _length - at - count).CopyTo(_bytes.AsSpan(at));
        _length -= count;
    }

    private void Repeat(int at, int count)
    {
        int room = (_limit - _length) / count;
        int times = Below(8) == 0 ? room : Math.Min(room, 1 + Below(8));
        if (times <= 0)
        {
            return;
        }

        int added = times * count;
        _bytes.AsSpan(at, _length - at).CopyTo(_bytes.AsSpan(at + added));
        for (int i = 0; i < added; i += count)
        {
            _bytes.AsSpan(at + added, count).CopyTo(_bytes.AsSpan(at + i));
        }

        _length += added;
    }

    /// <summary>Puts a part of another input into this one, between its bytes or over them.</summary>
    private void Splice(byte[] other, int at)
    {
        int from = Below(other.Length + 1);
        int count = Math.Min(other.Length - from, 1 + Below(Below(4) == 0 ? other.Length + 1 : 32));
        if (Below(2) == 0)
        {
            count = Math.Min(count, _length - at);
        }
        else
        {
            count = Math.Max(0, Math.Min(count, _limit - _length));
            _bytes.AsSpan(at, _length - at).CopyTo(_bytes.AsSpan(at + count));
            _length += count;
        }

        other.AsSpan(from, count).CopyTo(_bytes.AsSpan(at));
    }
}
