namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>All that the client and the application have observed of one case, as lines of text by aspect.
/// Thread-safe.</summary>
internal sealed class Observation
{
    /// <summary>Starts the aspects of the instance that does not hold the key.</summary>
    public const string Entry = "entry's ";

    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<string>> _aspects = [];
    private readonly Dictionary<string, TaskCompletionSource> _signals = [];
    private TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _running;

    public Observation() => _settled.SetResult();

    public IEnumerable<string> Aspects => _aspects.Keys;

    /// <summary>Gets a task that completes when no instance runs a request, and all spans have ended.</summary>
    public Task Settled => Volatile.Read(ref _settled).Task;

    public List<string> this[string aspect]
    {
        get
        {
            lock (_lock)
            {
                return _aspects.TryGetValue(aspect, out List<string>? lines) ? lines : _aspects[aspect] = [];
            }
        }
    }

    public void Add(string aspect, string line)
    {
        lock (_lock)
        {
            this[aspect].Add(line);
        }
    }

    /// <summary>Returns a signal by which the client and the endpoint wait for each other.</summary>
    public TaskCompletionSource Signal(string name)
    {
        lock (_lock)
        {
            _signals.TryAdd(name, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            return _signals[name];
        }
    }

    public void OnStarted()
    {
        lock (_lock)
        {
            if (_running++ == 0)
            {
                _settled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }
    }

    public void OnEnded()
    {
        lock (_lock)
        {
            if (--_running == 0)
            {
                _settled.SetResult();
            }
        }
    }

    public override string ToString() =>
        string.Join('\n', _aspects.SelectMany(static aspect => aspect.Value.Select(line => $"{aspect.Key}: {line}")));
}
