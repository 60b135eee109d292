using NodeGroups.Protocol;

namespace NodeGroups.Owners;

/// <summary>How long a new node must have been running before it may take over a single-instance job from this node.
/// This keeps an instance in a crash loop from taking the job at each restart.</summary>
/// <remarks>A restarted process cannot know how long its predecessors lived. So the member that loses the job and
/// regains it sets the next probation: twice the sum of the last probation and the time without the job, at most an
/// hour. For example, 30 s and 10 s give 80 s. The lock of <see cref="OwnedWork"/> guards this object.</remarks>
internal sealed class Probation(TimeProvider time)
{
    private readonly long _created = time.GetTimestamp();
    private TimeSpan _length = OwnerTimes.FirstProbation;
    private long? _displaced;

    /// <summary>Gets the probation. It is zero while no job can have started here.</summary>
    public TimeSpan Length => time.GetElapsedTime(_created) < OwnerTimes.SettlingDelay ? TimeSpan.Zero : _length;

    /// <summary>Records that the running job was cancelled, because another member owns it.</summary>
    public void OnDisplaced() => _displaced ??= time.GetTimestamp();

    public void OnOwning()
    {
        if (_displaced is { } since)
        {
            TimeSpan away = time.GetElapsedTime(since);
            _length = away >= OwnerTimes.StableDuration
                ? OwnerTimes.FirstProbation
                : TimeSpan.Min(2 * (_length + away), OwnerTimes.StableDuration);
            _displaced = null;
        }
    }
}
