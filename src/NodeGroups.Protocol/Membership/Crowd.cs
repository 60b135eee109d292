namespace NodeGroups.Protocol.Membership;

/// <summary>Notices that a large cluster grows by half within seconds, as when all its nodes start at once.</summary>
/// <remarks>
/// In a crowd, a node pauses its regular probes, because its neighbours change with every view, and each would cost a
/// dial. It also does not pass on the joins that it hears of: a comparison of tables brings them all at once. A node
/// that joins a large cluster alone takes its first table for a crowd, too, while the others probe it as usual.
/// </remarks>
internal sealed class Crowd(MembershipSettings settings)
{
    /// <summary>Up to this number of members, joins are cheap enough to spread one by one.</summary>
    public const int SmallCluster = 100;

    /// <summary>The time in which the cluster must grow to start a crowd, and without news to end it.</summary>
    private const int GrowthIntervals = 10;

    /// <summary>The longest crowd, so that endless joins cannot hide a silent member.</summary>
    private const int LongestIntervals = 60;

    private static readonly TimeSpan s_pausePerMember = TimeSpan.FromMilliseconds(5);

    private (int Members, MonotonicTime Until) _before;
    private MonotonicTime _lastArrival;
    private MonotonicTime _latestEnd;

    /// <summary>Whether there is a crowd.</summary>
    public bool IsActive => !End.IsNever;

    /// <summary>When it ends, unless more members arrive.</summary>
    public MonotonicTime End { get; private set; } = MonotonicTime.Never;

    /// <summary>Gets the shortest time between two comparisons of tables. Their cost grows with the cluster, and all
    /// nodes may compare with one seed node.</summary>
    public static TimeSpan SyncPauseAmong(int members) =>
        members > SmallCluster ? s_pausePerMember * members : TimeSpan.Zero;

    /// <summary>Counts a member that has joined the cluster, or changed its groups.</summary>
    /// <param name="members">The number of present members, with that one.</param>
    /// <param name="now">The present time.</param>
    public void OnArrival(int members, MonotonicTime now)
    {
        if (!IsActive)
        {
            if (now >= _before.Until)
            {
                _before = (members - 1, now + (settings.ProbeInterval * GrowthIntervals));
            }

            if (members <= SmallCluster || 2 * members < 3 * _before.Members)
            {
                return;
            }

            End = _latestEnd = now + (settings.ProbeInterval * LongestIntervals);
        }

        _lastArrival = now;
        Prolong(now);
    }

    /// <summary>Lets a crowd go on, as this node's table is not complete yet.</summary>
    public void Prolong(MonotonicTime now)
    {
        if (IsActive)
        {
            End = MonotonicTime.Min(now + (settings.ProbeInterval * GrowthIntervals), _latestEnd);
        }
    }

    /// <summary>Returns whether members of a crowd are still arriving.</summary>
    public bool IsGrowing(int members, MonotonicTime now) =>
        IsActive && now - _lastArrival < SyncPauseAmong(members) / 10;

    /// <summary>Ends the crowd if that is due.</summary>
    /// <returns>Whether it has ended now.</returns>
    public bool TryEnd(MonotonicTime now)
    {
        if (End > now)
        {
            return false;
        }

        (End, _before) = (MonotonicTime.Never, default);
        return true;
    }
}
