namespace NodeGroups.Benchmarks.Day;

/// <summary>The users or keys of one capability. Each has one request at a time, so that its right answer is known. Thread-safe.</summary>
/// <param name="journal">The journal.</param>
/// <param name="rest">The time between two requests of one subject.</param>
/// <param name="create">Creates a subject from its number, when all others are busy or resting.</param>
internal sealed class Subjects<T>(Journal journal, TimeSpan rest, Func<int, T> create)
{
    private readonly Lock _lock = new();
    private readonly Queue<(T Subject, TimeSpan Ready)> _idle = [];
    private int _count;

    public T Take()
    {
        lock (_lock)
        {
            return _idle.TryPeek(out var first) && first.Ready <= journal.Now ? _idle.Dequeue().Subject : create(_count++);
        }
    }

    public void Return(T subject)
    {
        lock (_lock)
        {
            _idle.Enqueue((subject, journal.Now + rest));
        }
    }
}
