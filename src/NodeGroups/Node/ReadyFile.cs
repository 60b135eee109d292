namespace NodeGroups;

/// <summary>Maintains the file <see cref="NodeOptions.ReadyFile"/>, which shows that the node is ready. A timer deletes
/// or recreates it as readiness changes. Thread-safe.</summary>
internal sealed class ReadyFile
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);
    private readonly Lock _lock = new();
    private readonly string _path;
    private readonly Func<bool> _isReady;
    private readonly ITimer _timer;
    private bool _isClosed;

    /// <summary>Creates the file. Until <see cref="Close"/>, a timer deletes or recreates it as the node's readiness
    /// changes.</summary>
    /// <exception cref="NodeOptionsException">The file cannot be written.</exception>
    public ReadyFile(string path, Func<bool> isReady, TimeProvider time)
    {
        _path = path;
        _isReady = isReady;
        RunOrThrow(path, static path => File.WriteAllBytes(path, []));
        _timer = time.CreateTimer(
            static file => ((ReadyFile)file!).Update(), this, dueTime: s_interval, period: s_interval);
    }

    /// <summary>Deletes a file that a crashed process has left behind.</summary>
    /// <exception cref="NodeOptionsException">The file cannot be deleted.</exception>
    public static void Clear(string path) => RunOrThrow(path, File.Delete);

    /// <summary>Deletes the file.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            _timer.Dispose();
            Try(File.Delete);
        }
    }

    private static void RunOrThrow(string path, Action<string> action)
    {
        try
        {
            action(path);
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw new NodeOptionsException([$"ReadyFile cannot be used: {exception.Message}"]);
        }
    }

    private void Update()
    {
        bool isReady = _isReady();
        lock (_lock)
        {
            if (!_isClosed && isReady != File.Exists(_path))
            {
                Try(isReady ? static path => File.WriteAllBytes(path, []) : File.Delete);
            }
        }
    }

    /// <summary>Acts on the file. After a failure, the next interval tries again.</summary>
    private void Try(Action<string> action)
    {
        try
        {
            action(_path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
        }
    }
}
