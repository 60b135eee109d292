namespace NodeGroups.Runtime;

/// <summary>The input queue of a node's loop. Many threads post items, and one thread at a time processes them in
/// batches.</summary>
/// <remarks>
/// A dedicated reader thread would cost a thread switch for each call. Instead, a poster that finds the mailbox idle
/// becomes the reader (as in flat combining). After <see cref="Budget"/> items the thread pool takes over, so that no
/// poster is delayed for long. A poster that expects many more items leaves the reading to the pool, so that the items
/// share one batch.
/// <para>A poster must hold no <see cref="LoopLock"/>. A violation is recorded, which fails the tests, and the pool
/// does the reading.</para>
/// </remarks>
/// <param name="limit">How many items may wait before the mailbox is full. Items that must not be lost may exceed
/// it.</param>
/// <param name="read">Processes a batch, given as an array, a start index and a count.</param>
/// <param name="failed">Receives the exceptions of <paramref name="read"/> and <paramref name="schedule"/>, and must
/// not throw. Reading continues after the failed batch.</param>
/// <param name="schedule">Runs the reader later; null for the thread pool.</param>
internal sealed class Mailbox<T>(
    int limit, Action<T[], int, int> read, Action<Exception> failed, Action<IThreadPoolWorkItem>? schedule = null)
    : IThreadPoolWorkItem
{
    public const int Budget = 256;

    private readonly Action<IThreadPoolWorkItem> _schedule =
        schedule ?? (static reader => ThreadPool.UnsafeQueueUserWorkItem(reader, preferLocal: false));

    private readonly Lock _lock = new();
    private readonly List<Task> _awaited = [];
    private T[] _incoming = new T[Math.Min(limit, 64)];
    private int _incomingCount;
    private T[] _batch = new T[Math.Min(limit, 64)];
    private int _batchStart;
    private int _batchCount;
    private ReaderState _reader;
    private TaskCompletionSource? _spaceFreed;

    private enum ReaderState
    {
        Idle,
        Scheduled,
        Running,
    }

    /// <summary>The number of waiting items, without the present batch.</summary>
    public int Count => Volatile.Read(ref _incomingCount);

    /// <summary>Posts unless the limit is reached.</summary>
    public bool TryPost(in T item, ReadScheduling time = ReadScheduling.Now) => Post(item, limit, time);

    /// <summary>Posts regardless of the limit. Use it for items that must not be lost and are bounded
    /// elsewhere.</summary>
    public void Post(in T item, ReadScheduling time = ReadScheduling.Now) => Post(item, int.MaxValue, time);

    /// <summary>Posts an item, and waits first if the mailbox is full.</summary>
    public ValueTask PostAsync(
        in T item, CancellationToken cancellationToken, ReadScheduling time = ReadScheduling.Now) =>
        TryPost(item, time) ? ValueTask.CompletedTask : PostSlowlyAsync(item, cancellationToken);

    /// <summary>Posts items for <see cref="ReadScheduling.AtFlush"/>, and waits if the mailbox is full.</summary>
    public ValueTask PostAllAsync(List<T> items, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_incomingCount + items.Count <= limit)
            {
                EnsureCapacity(items.Count);
                items.CopyTo(_incoming, _incomingCount);
                _incomingCount += items.Count;
                return ValueTask.CompletedTask;
            }
        }

        return PostAllSlowlyAsync(items, cancellationToken);
    }

    /// <summary>Posts an item and blocks until it is processed. Unless another thread is reading, the calling thread
    /// reads, so that it never waits for a free pool thread.</summary>
    /// <param name="item">The item.</param>
    /// <param name="done">Is completed by the reader of the item.</param>
    public void PostAndWait(in T item, Task done)
    {
        lock (_lock)
        {
            _awaited.Add(done);
        }

        Post(item);
        if (!LoopLock.IsHeldHere)
        {
            RunIfScheduled();
        }

        try
        {
            done.GetAwaiter().GetResult();
        }
        finally
        {
            lock (_lock)
            {
                _awaited.Remove(done);
            }
        }
    }

    /// <summary>Makes this thread the reader if the mailbox is idle and empty, so that it can work without posting an
    /// item. After success, call <see cref="Exit"/>.</summary>
    public bool TryEnter()
    {
        bool mayRead = LoopLock.Allow(ReadScheduling.Now) == ReadScheduling.Now;
        lock (_lock)
        {
            mayRead &= _reader == ReaderState.Idle && _incomingCount == 0;
            _reader = mayRead ? ReaderState.Running : _reader;
            return mayRead;
        }
    }

    /// <summary>Reads what was posted since <see cref="TryEnter"/>, and releases the reader role.</summary>
    public void Exit() => Run();

    /// <summary>Reads what was posted for <see cref="ReadScheduling.AtFlush"/>.</summary>
    public void Flush()
    {
        ReadScheduling time = LoopLock.Allow(ReadScheduling.Now);
        lock (_lock)
        {
            if (_reader != ReaderState.Idle || _incomingCount == 0)
            {
                return;
            }

            _reader = time == ReadScheduling.Soon ? ReaderState.Scheduled : ReaderState.Running;
        }

        Start(time);
    }

    void IThreadPoolWorkItem.Execute() => RunIfScheduled();

    private async ValueTask PostAllSlowlyAsync(List<T> items, CancellationToken cancellationToken)
    {
        foreach (T item in items)
        {
            await PostAsync(item, cancellationToken, ReadScheduling.AtFlush).ConfigureAwait(false);
        }
    }

    private async ValueTask PostSlowlyAsync(T item, CancellationToken cancellationToken)
    {
        while (!TryPost(item))
        {
            Flush();
            Task spaceFreed;
            lock (_lock)
            {
                if (_incomingCount < limit)
                {
                    continue;
                }

                _spaceFreed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                spaceFreed = _spaceFreed.Task;
            }

            await spaceFreed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private bool Post(in T item, int atMost, ReadScheduling time)
    {
        time = LoopLock.Allow(time);
        lock (_lock)
        {
            if (_incomingCount >= atMost)
            {
                return false;
            }

            EnsureCapacity(1);
            _incoming[_incomingCount++] = item;
            if (_reader != ReaderState.Idle || time == ReadScheduling.AtFlush)
            {
                return true;
            }

            _reader = time == ReadScheduling.Soon ? ReaderState.Scheduled : ReaderState.Running;
        }

        Start(time);
        return true;
    }

    private void EnsureCapacity(int items)
    {
        if (_incomingCount + items > _incoming.Length)
        {
            Array.Resize(ref _incoming, Math.Max(_incomingCount * 2, _incomingCount + items));
        }
    }

    private void Start(ReadScheduling time)
    {
        if (time == ReadScheduling.Soon)
        {
            // This thread must not read. If scheduling fails, the next poster reads.
            TrySchedule(otherwise: ReaderState.Idle);
        }
        else
        {
            Run();
        }
    }

    /// <returns>Whether another thread will read. If not, the state is set to <paramref name="otherwise"/>.</returns>
    private bool TrySchedule(ReaderState otherwise)
    {
        try
        {
            _schedule(this);
            return true;
        }
        catch (Exception exception)
        {
            failed(exception);
        }

        lock (_lock)
        {
            if (_reader != ReaderState.Scheduled)
            {
                return true;
            }

            _reader = otherwise;
            return false;
        }
    }

    private void RunIfScheduled()
    {
        lock (_lock)
        {
            if (_reader != ReaderState.Scheduled)
            {
                return;
            }

            _reader = ReaderState.Running;
        }

        Run();
    }

    private void Run()
    {
        while (true)
        {
            try
            {
                ReadAll();
                return;
            }
            catch (Exception exception)
            {
                // This thread must continue, because no other thread can become the reader.
                failed(exception);
            }
        }
    }

    private void ReadAll()
    {
        int budget = Budget;
        while (HasBatch())
        {
            int count = Math.Min(budget, _batchCount - _batchStart);
            try
            {
                read(_batch, _batchStart, count);
            }
            finally
            {
                Array.Clear(_batch, _batchStart, count);
                _batchStart += count;
            }

            budget -= count;
            if (budget == 0)
            {
                if (TryYield() && TrySchedule(otherwise: ReaderState.Running))
                {
                    return;
                }

                budget = Budget;
            }
        }
    }

    /// <summary>Hands the reading to the thread pool, unless a thread is blocked in <see cref="PostAndWait"/>. The
    /// blocked thread may be the pool's last.</summary>
    private bool TryYield()
    {
        lock (_lock)
        {
            if (_awaited.Exists(static done => !done.IsCompleted))
            {
                return false;
            }

            _reader = ReaderState.Scheduled;
            return true;
        }
    }

    /// <summary>Returns whether items remain, and starts the next batch if the current batch is finished. If none
    /// remain, the reader becomes idle.</summary>
    private bool HasBatch()
    {
        if (_batchStart < _batchCount)
        {
            return true;
        }

        TaskCompletionSource? spaceFreed;
        lock (_lock)
        {
            if (_incomingCount == 0)
            {
                _reader = ReaderState.Idle;
                return false;
            }

            (_batch, _incoming) = (_incoming, _batch);
            _batchStart = 0;
            _batchCount = _incomingCount;
            _incomingCount = 0;
            spaceFreed = _spaceFreed;
            _spaceFreed = null;
        }

        spaceFreed?.SetResult();
        return true;
    }
}
