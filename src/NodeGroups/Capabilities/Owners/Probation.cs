using NodeGroups.Protocol;

namespace NodeGroups.Owners;

/// <summary>How long a node must have run before it takes work on one instance from this one. The lock of
/// <see cref="OwnedWork"/> guards it.</summary>
/// <remarks>A process in a crash loop cannot know how long its predecessors lived. The member that got the work back
/// from them does.</remarks>
internal sealed class Probation(TimeProvider time)
{
    private readonly long _created = time.GetTimestamp();
    private TimeSpan _length = OwnerTimes.FirstProbation;
    private long? _displaced;

    /// <summary>Gets the time. It is zero while no work can have started here.</summary>
    public TimeSpan Length => time.GetElapsedTime(_created) < OwnerTimes.Settling ? TimeSpan.Zero : _length;

    /// <summary>Records that running work was cancelled for another owner.</summary>
    public void OnDisplaced() => _displaced ??= time.GetTimestamp();

    /// <summary>Records that this node owns the work.</summary>
    public void OnOwning()
    {
        if (_displaced is { } since)
        {
            TimeSpan away = time.GetElapsedTime(since);
            _length = away >= OwnerTimes.Stable
                ? OwnerTimes.FirstProbation
                : TimeSpan.Min(2 * (_length + away), OwnerTimes.Stable);
            _displaced = null;
        }
    }
}
