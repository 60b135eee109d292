namespace Cluster.Links;

/// <summary>Computes when each frame finishes uploading on a link that sends one frame at a time.</summary>
internal sealed class UploadSchedule(long bytesPerSecond)
{
    private TimeSpan _freeAt;

    /// <summary>
    /// Adds a frame, and returns when its last byte leaves. Idle time earns no credit for later frames.
    /// </summary>
    public TimeSpan Add(int bytes, TimeSpan now)
    {
        TimeSpan start = now > _freeAt ? now : _freeAt;
        _freeAt = start + TimeSpan.FromTicks(bytes * TimeSpan.TicksPerSecond / bytesPerSecond);
        return _freeAt;
    }
}
