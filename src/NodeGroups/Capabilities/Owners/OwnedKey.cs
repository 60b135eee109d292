using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Owners;

/// <summary>Runs the job for one key while this node owns the key, and restarts it after failures. A <em>claim</em> is
/// one uninterrupted period of ownership.</summary>
/// <remarks>Calls that claim or release the key must not overlap. Any thread may read <see cref="IsHeld"/>.</remarks>
internal sealed class OwnedKey(
    string key,
    Func<string, CancellationToken, Task> work,
    KeyTakeover takeOver,
    TimeProvider time,
    OwnerDiagnostics diagnostics)
{
    private KeyClaim? _claim;
    private Task _running = Task.CompletedTask;
    private int _runningClaims;
    private volatile bool _isWorking;

    public ulong Hash { get; } = OwnerHash.Of(key);

    /// <summary>Gets whether the job runs, or may start without another query to the other members.</summary>
    /// <remarks>A claim counts before this node queries anyone. So if two members claim a key concurrently, at least
    /// one waits.</remarks>
    public bool IsHeld => Volatile.Read(ref _runningClaims) > 0;

    public bool IsWorking => _isWorking;

    public bool IsClaimed => _claim is not null;

    /// <summary>Gets whether the job has failed during the current claim.</summary>
    public bool HasFailedInClaim => _claim is { FirstFailure: not null };

    /// <summary>Gets the time since the first failure in this claim. It is zero before that failure, and while a run
    /// outlasts the last failed run.</summary>
    public TimeSpan FailingTime => _claim is { FirstFailure: { } first } && !Failures.IsPastLastFailure
        ? time.GetElapsedTime(first.Value)
        : TimeSpan.Zero;

    public FailureStreak Failures { get; } = new(time);

    /// <summary>Gets the callback for each failed run.</summary>
    public required Action<FailureStreak> OnFailed { get; init; }

    /// <summary>Gets a task that completes when the jobs of all claims so far have ended. It never fails.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>Starts the job after the hand-over, unless the key is claimed already.</summary>
    public void Claim()
    {
        if (_claim is null)
        {
            KeyClaim claim = _claim = new KeyClaim();
            Task previous = Ended;
            Interlocked.Increment(ref _runningClaims);
            Ended = Background.Run(() => RunAsync(claim, previous));
        }
    }

    /// <summary>Cancels the job, because this node has lost the key.</summary>
    public void Release()
    {
        if (_claim is null)
        {
            return;
        }

        _ = Background.CancelAsync(_claim.Stop, exception => diagnostics.OnStopped(key, exception));
        _claim = null;
    }

    /// <summary>Cancels the job although this node owns the key. A job that has returned will not run again.</summary>
    public void Suspend()
    {
        if (_claim is { HasReturned: false })
        {
            Release();
        }
    }

    private async Task RunAsync(KeyClaim claim, Task previous)
    {
        await NodeTime.Of(time).Loops
            .RunAsync("running the job for a key", () => WorkAsync(claim, previous), CancellationToken.None)
            .ConfigureAwait(false);
        Interlocked.Decrement(ref _runningClaims);
    }

    private async Task WorkAsync(KeyClaim claim, Task previous)
    {
        CancellationToken stop = claim.Stop.Token;
        await takeOver.WaitAsync(key, Hash, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // This wait has no timeout, because a key's job must never run twice at once on one node.
        await previous.ConfigureAwait(false);

        // If this method threw earlier, the job that it started may still be running.
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _isWorking = false;
        while (true)
        {
            await Task.Delay(Failures.PauseLeft, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested)
            {
                break;
            }

            Failures.OnStarted();
            _isWorking = true;
            Exception? failure = await TryWorkAsync(stop).ConfigureAwait(false);
            _isWorking = false;
            if (failure is null)
            {
                Failures.OnEnded(stop.IsCancellationRequested);
                claim.HasReturned = true;
                break;
            }

            if (stop.IsCancellationRequested)
            {
                Failures.OnEnded(wasCancelled: true);
                diagnostics.OnStopped(key, failure);
                break;
            }

            diagnostics.OnFailed(key, Failures.OnFailed(), failure);
            claim.FirstFailure ??= new StrongBox<long>(time.GetTimestamp());
            OnFailed(Failures);
        }
    }

    /// <returns>The job's exception; null if the job returned.</returns>
    private async Task<Exception?> TryWorkAsync(CancellationToken stop)
    {
        Task running = _running = Background.Run(() => work(key, stop));
        await running.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await running.WaitAsync(takeOver.HandOverTimeout, time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!running.IsCompleted)
        {
            diagnostics.OnNotStopping(key, takeOver.HandOverTimeout);
        }

        try
        {
            await running.ConfigureAwait(false);
            return null;
        }
        catch (Exception exception)
        {
            return exception;
        }
    }

    [SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and work may outlive its claim.")]
    private sealed class KeyClaim
    {
        public CancellationTokenSource Stop { get; } = new();

        public StrongBox<long>? FirstFailure
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }

        public bool HasReturned
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }
    }
}
