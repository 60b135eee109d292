namespace NodeGroups.Runtime;

/// <summary>Raises the number of threads that the pool creates without delay, for a while. A number that the
/// application sets meanwhile stays. For one thread.</summary>
/// <param name="read">Reads the number.</param>
/// <param name="write">Sets the number; the pool may refuse.</param>
internal sealed class PoolMinimum(Func<int> read, Action<int> write)
{
    public const int Limit = 1024;

    private int _usual;
    private int _raised;

    public bool IsRaised => _raised != 0;

    /// <summary>Raises the number above the usual one, unless it is as high already.</summary>
    public void Raise(int more)
    {
        int now = read();
        if (now != _raised)
        {
            _usual = now;
        }

        int number = Math.Min(_usual + more, Limit);
        if (number > now)
        {
            write(number);
            _raised = read();
        }
    }

    /// <summary>Lowers the number to the usual one and some more.</summary>
    public void Lower(int more)
    {
        int now = read();
        int number = now == _raised ? Math.Min(now, _usual + more) : now;
        if (number < now)
        {
            write(number);
        }

        _raised = now == _raised && number > _usual ? number : 0;
    }
}
