using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// An adaptive timeout for something that a node expects, such as a rumor or a reply. It is a multiple of the longest
/// recently observed wait (lag), up to a maximum.
/// </summary>
/// <remarks>
/// Only the last 256 to 512 lags count, so new lags eventually displace a single long lag. If new lags are rare or
/// stop, the caller must reduce the timeout itself, with <see cref="Shorten"/> or <see cref="Limit"/>.
/// </remarks>
internal struct LearnedDelay(int factor, TimeSpan maximum)
{
    private const int LagsPerEpoch = 256;
    private TimeSpan _longest;
    private TimeSpan _longestBefore;
    private int _lags;

    /// <summary>Gets the longest recent lag.</summary>
    public readonly TimeSpan Longest => TimeSpan.Max(_longest, _longestBefore);

    /// <summary>Gets the timeout, or <paramref name="minimum"/> if that is longer.</summary>
    public readonly TimeSpan AtLeast(TimeSpan minimum) =>
        TimeSpan.Max(minimum, TimeSpan.Min(factor * Longest, maximum));

    /// <summary>Records an arrival and its lag.</summary>
    public void AddLag(TimeSpan lag)
    {
        if (++_lags > LagsPerEpoch)
        {
            _lags = 1;
            _longestBefore = _longest;
            _longest = TimeSpan.Zero;
        }

        _longest = TimeSpan.Max(lag, _longest);
    }

    /// <summary>Caps the recorded lags at <paramref name="lag"/>.</summary>
    public void Limit(TimeSpan lag)
    {
        _longest = TimeSpan.Min(lag, _longest);
        _longestBefore = TimeSpan.Min(lag, _longestBefore);
    }

    /// <summary>Shortens the timeout by an eighth, after a wait in which nothing arrived.</summary>
    public void Shorten()
    {
        _longest -= _longest / 8;
        _longestBefore -= _longestBefore / 8;
    }
}
