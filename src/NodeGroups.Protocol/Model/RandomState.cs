using System.Numerics;
using System.Runtime.CompilerServices;

namespace NodeGroups.Protocol;

/// <summary>The random number generator xoshiro256++, as a struct.</summary>
/// <remarks>
/// The simulator's inner loops use this struct instead of <see cref="DeterministicRandom"/>. A class writes its state
/// to memory on each draw, which makes those loops slower by half.
/// </remarks>
internal struct RandomState
{
    private ulong _s0;
    private ulong _s1;
    private ulong _s2;
    private ulong _s3;

    public RandomState(ulong seed)
    {
        _s0 = SplitMix(ref seed);
        _s1 = SplitMix(ref seed);
        _s2 = SplitMix(ref seed);
        _s3 = SplitMix(ref seed);

        static ulong SplitMix(ref ulong state) => DeterministicRandom.Mix(state += 0x9E3779B97F4A7C15UL);
    }

    /// <summary>Creates the state of one trial.</summary>
    public RandomState(ulong seed, ulong trial)
        : this(new DeterministicRandom(seed).Split(trial).NextUInt64())
    {
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong Next()
    {
        ulong result = BitOperations.RotateLeft(_s0 + _s3, 23) + _s0;
        ulong t = _s1 << 17;
        _s2 ^= _s0;
        _s3 ^= _s1;
        _s1 ^= _s2;
        _s0 ^= _s3;
        _s2 ^= t;
        _s3 = BitOperations.RotateLeft(_s3, 45);
        return result;
    }

    /// <summary>Turns 32 random bits into a number below a bound.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public uint Below(uint bound) => (uint)(((Next() >> 32) * bound) >> 32);
}
