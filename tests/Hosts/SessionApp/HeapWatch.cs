using System.Runtime.ExceptionServices;

namespace NodeGroups.SessionApp;

/// <summary>Records how much of the heap is live whenever an <see cref="OutOfMemoryException"/> is thrown.</summary>
internal static class HeapWatch
{
    /// <summary>Other threads can cause further collections between the failed allocation and its exception.</summary>
    private const int LaterCollections = 2;

    private static readonly Lock s_lock = new();
    private static Exception? s_latest;
    private static bool s_isMeasuring;

    /// <summary>Gets the highest percentage of the heap that a full collection had just left live at an exception. It
    /// is 100 if no such collection preceded an exception, and -1 if there was no exception.</summary>
    public static int LivePercent { get; private set; } = -1;

    public static void Start() => AppDomain.CurrentDomain.FirstChanceException += OnException;

    private static void OnException(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        lock (s_lock)
        {
            // The event is raised again for each rethrow, and for a failure of the measurement.
            if (thrown.Exception is not OutOfMemoryException || thrown.Exception == s_latest || s_isMeasuring)
            {
                return;
            }

            (s_latest, s_isMeasuring) = (thrown.Exception, true);
            LivePercent = Math.Max(LivePercent, Measure());
            s_isMeasuring = false;
        }
    }

    private static int Measure()
    {
        try
        {
            GCMemoryInfo full = GC.GetGCMemoryInfo(GCKind.FullBlocking);
            bool isRecent = full.Index > 0 && GC.GetGCMemoryInfo().Index - full.Index <= LaterCollections;
            long live = full.HeapSizeBytes - full.FragmentedBytes;
            return isRecent ? (int)(100 * live / full.TotalAvailableMemoryBytes) : 100;
        }
        catch (OutOfMemoryException)
        {
            return 100;
        }
    }
}
