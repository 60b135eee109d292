using System.Runtime.ExceptionServices;

namespace NodeGroups;

/// <summary>
/// Collects the exceptions of steps that must all run. With <c>finally</c> blocks, an exception during cleanup would
/// replace the original exception. Not thread-safe.
/// </summary>
internal sealed class StepFailures
{
    private readonly List<Exception> _exceptions = [];

    /// <summary>Runs a step, and records its exception.</summary>
    public async Task RunAsync(Func<Task> step)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            if (!_exceptions.Contains(exception))
            {
                _exceptions.Add(exception);
            }
        }
    }

    /// <summary>Throws the only exception, or an <see cref="AggregateException"/> of several. A cancellation is thrown
    /// only if nothing else has failed.</summary>
    public void ThrowIfAny()
    {
        Exception[] failures = [.. _exceptions.Where(static exception => exception is not OperationCanceledException)];
        if (failures.Length > 1)
        {
            throw new AggregateException(failures);
        }

        if ((failures.FirstOrDefault() ?? _exceptions.FirstOrDefault()) is { } only)
        {
            ExceptionDispatchInfo.Throw(only);
        }
    }
}
