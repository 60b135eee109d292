namespace NodeGroups.Protocol.Calls;

/// <summary>A sliding window that detects duplicate call numbers from one caller, in whatever order the numbers
/// arrive.</summary>
/// <remarks>
/// Requests can arrive out of order, because two nodes that dial each other have two connections for a while. Each
/// number is a bit, in pages of 4,096 bits. Empty and full pages take no memory, so a caller usually costs one or two
/// pages.
/// </remarks>
/// <param name="size">The minimum size of the window: how far below the highest call number duplicates are
/// detected.</param>
internal sealed class CallNumberWindow(int size)
{
    private const int PageSize = 4096;
    private static readonly ulong[] s_full =
        Array.ConvertAll(new ulong[PageSize / 64], static _ => ulong.MaxValue);

    private readonly ulong[]?[] _pages = new ulong[((size + PageSize - 1) / PageSize) + 1][];
    private ulong _topPage;

    /// <summary>Records a number.</summary>
    /// <param name="number">At least 1.</param>
    /// <returns>Whether it is new; null if it is too old to decide.</returns>
    public bool? TryAdd(ulong number)
    {
        ulong page = number / PageSize;
        if (page > _topPage)
        {
            Advance(page);
        }
        else if (_topPage - page >= (ulong)_pages.Length)
        {
            return null;
        }

        ref ulong[]? bits = ref _pages[page % (ulong)_pages.Length];
        if (bits == s_full)
        {
            return false;
        }

        bits ??= new ulong[PageSize / 64];
        ref ulong word = ref bits[(int)(number % PageSize) / 64];
        ulong bit = 1UL << (int)(number % 64);
        bool isNew = (word & bit) == 0;
        word |= bit;
        if (word == ulong.MaxValue && bits.AsSpan().SequenceEqual(s_full))
        {
            bits = s_full;
        }

        return isNew;
    }

    private void Advance(ulong page)
    {
        ulong forgotten = Math.Min(page - _topPage, (ulong)_pages.Length);
        for (ulong i = 0; i < forgotten; i++)
        {
            _pages[(page - i) % (ulong)_pages.Length] = null;
        }

        _topPage = page;
    }
}
