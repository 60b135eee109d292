namespace Cluster.Links;

/// <summary>Computes when frames have passed a link that carries one after the other.</summary>
internal sealed class UploadSchedule(long bytesPerSecond)
{
    private TimeSpan _freeAt;

    /// <summary>Adds a frame, and returns when its last byte leaves. An idle link saves nothing up.</summary>
    public TimeSpan Add(int bytes, TimeSpan now)
    {
        TimeSpan start = now > _freeAt ? now : _freeAt;
        _freeAt = start + TimeSpan.FromTicks(bytes * TimeSpan.TicksPerSecond / bytesPerSecond);
        return _freeAt;
    }
}
