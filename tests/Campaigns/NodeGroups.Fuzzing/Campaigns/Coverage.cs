using System.Runtime.InteropServices;
using SharpFuzz.Common;

namespace NodeGroups.Fuzzing;

/// <summary>The branches that instrumented code has taken. The map is global: SharpFuzz writes it.</summary>
internal sealed unsafe class Coverage
{
    private const int Size = 65_536;

    private readonly bool[] _known = new bool[Size];

    /// <summary>Gets the number of branches that are known.</summary>
    public int Count { get; private set; }

    /// <summary>Provides the map. Before, instrumented code must not run; afterwards, the map is never freed.</summary>
    public static void Start() => Trace.SharedMem = (byte*)NativeMemory.AllocZeroed(Size);

    /// <summary>Clears the map.</summary>
    /// <param name="learns">Whether the new branches are known from now on.</param>
    /// <returns>The number of new branches in the map.</returns>
    public int Clear(bool learns)
    {
        Span<byte> map = new(Trace.SharedMem, Size);
        int found = 0;
        int i = 0;
        while (map[i..].IndexOfAnyExcept((byte)0) is >= 0 and int next)
        {
            i += next;
            map[i] = 0;
            if (!_known[i])
            {
                found++;
                _known[i] = learns;
            }
        }

        Count += learns ? found : 0;
        return found;
    }
}
