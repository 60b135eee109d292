using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Chooses the size of the pages for one follower, so that each arrives well within a lease.</summary>
/// <remarks>On a thin link, whole pages would outlast their pulls and be sent again and again, so that both sides would
/// take the link for cut. Only the time that a page adds to the round trip counts, because smaller ones would not help a
/// distant or slow instance.</remarks>
/// <param name="most">The size on a fast link.</param>
internal sealed class PageSize(int most)
{
    private const int Least = 2 << 10;
    private const int First = 16 << 10;

    private static readonly TimeSpan s_prompt = CacheLimits.Tick / 2;
    private static readonly TimeSpan s_late = CacheLimits.Tick * 2;

    private int _bytes = First;
    private (int Bytes, TimeSpan At)? _sent;

    /// <summary>The time from a page to the next pull that no size explains; null before the first.</summary>
    private TimeSpan? _roundTrip;

    /// <summary>Returns the room in a page. Its first key is extra, since that alone can exceed a small one.</summary>
    public int GetRoom(string firstKey) => Math.Min(most, _bytes + (firstKey.Length * sizeof(char)));

    public void OnSent(Page page, TimeSpan now) => _sent = (page.Parts.Sum(static part => part.Size), now);

    /// <summary>Records the next pull, which shows whether the last page has arrived in time.</summary>
    public void OnPull(bool hasArrived, TimeSpan now)
    {
        if (_sent is not var (bytes, at))
        {
            return;
        }

        _sent = null;
        if (!hasArrived)
        {
            ShrinkIfCause(bytes, divisor: 4);
            return;
        }

        TimeSpan taken = now - at;
        _roundTrip = bytes <= 2 * Least ? taken : TimeSpan.Min(taken, _roundTrip ?? taken);
        if (taken - _roundTrip > s_late)
        {
            ShrinkIfCause(bytes, divisor: 2);
        }
        else if (taken - _roundTrip < s_prompt)
        {
            _bytes = Math.Clamp(2 * bytes, _bytes, Math.Max(_bytes, most));
        }
    }

    private void ShrinkIfCause(int bytes, int divisor)
    {
        if (bytes > Least)
        {
            _bytes = Math.Max(Least, bytes / divisor);
        }
    }
}
