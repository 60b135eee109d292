namespace NodeGroups.Testing;

/// <summary>
/// Holds and checks the conditions of <see cref="TestCluster.UntilAsync"/> and <see cref="TestCluster.Always"/>.
/// Thread-safe.
/// </summary>
/// <param name="fail">Receives the failure of a condition that must always hold.</param>
internal sealed class Conditions(Action<Exception> fail)
{
    private readonly Lock _lock = new();
    private Condition[] _conditions = [];

    /// <summary>Adds a condition to wait for.</summary>
    /// <param name="isMet">The condition.</param>
    /// <param name="met">Is completed when the condition is met or throws.</param>
    /// <returns>Removes the condition when disposed.</returns>
    public IDisposable Await(Func<bool> isMet, TaskCompletionSource met) => Add(() =>
    {
        try
        {
            return isMet() && met.TrySetResult();
        }
        catch (Exception exception)
        {
            return met.TrySetException(exception);
        }
    });

    /// <summary>Adds a condition that must hold from now on.</summary>
    /// <param name="holds">The condition.</param>
    /// <param name="text">Its source text.</param>
    /// <returns>Removes the condition when disposed.</returns>
    public IDisposable Require(Func<bool> holds, string text) => Add(() =>
    {
        try
        {
            if (holds())
            {
                return false;
            }

            fail(new InvalidOperationException($"A condition that was passed to Always became false: {text}"));
        }
        catch (Exception exception)
        {
            fail(new InvalidOperationException(
                $"A condition that was passed to Always threw an exception: {text}", exception));
        }

        return true;
    });

    /// <returns>Whether a condition was met, or has failed.</returns>
    public bool Check()
    {
        bool hasSettled = false;
        lock (_lock)
        {
            foreach (Condition condition in _conditions)
            {
                if (condition.IsSettled())
                {
                    condition.Dispose();
                    hasSettled = true;
                }
            }
        }

        return hasSettled;
    }

    private Condition Add(Func<bool> isSettled)
    {
        Condition condition = new(this, isSettled);
        lock (_lock)
        {
            _conditions = [.. _conditions, condition];
        }

        return condition;
    }

    private sealed class Condition(Conditions owner, Func<bool> isSettled) : IDisposable
    {
        public Func<bool> IsSettled => isSettled;

        public void Dispose()
        {
            lock (owner._lock)
            {
                owner._conditions = Array.FindAll(owner._conditions, other => other != this);
            }
        }
    }
}
