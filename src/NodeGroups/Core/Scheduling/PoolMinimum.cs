namespace NodeGroups.Runtime;

/// <summary>Temporarily raises the thread pool's minimum number of threads. If the application sets its own minimum
/// meanwhile, that value is kept. Not thread-safe.</summary>
/// <param name="read">Reads the minimum.</param>
/// <param name="write">Sets the minimum; the pool may refuse.</param>
internal sealed class PoolMinimum(Func<int> read, Action<int> write)
{
    public const int Limit = 1024;

    private int _baseline;
    private int _raised;

    public bool IsRaised => _raised != 0;

    /// <summary>Raises the minimum to the application's value plus <paramref name="extraThreads"/>. Never lowers
    /// it.</summary>
    public void Raise(int extraThreads)
    {
        int now = read();
        if (now != _raised)
        {
            _baseline = now;
        }

        int number = Math.Min(_baseline + extraThreads, Limit);
        if (number > now)
        {
            write(number);
            _raised = read();
        }
    }

    /// <summary>Lowers the minimum to the application's value plus <paramref name="extraThreads"/>.</summary>
    public void Lower(int extraThreads)
    {
        int now = read();
        int number = now == _raised ? Math.Min(now, _baseline + extraThreads) : now;
        if (number < now)
        {
            write(number);
        }

        _raised = now == _raised && number > _baseline ? number : 0;
    }
}
