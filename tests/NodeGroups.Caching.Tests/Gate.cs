namespace NodeGroups.Caching.Tests;

/// <summary>Holds the first operation that reaches it. That continues on the thread which opens the gate.</summary>
internal sealed class Gate
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _opened = new();

    public Task Reached => _reached.Task;

    public Task PassOnceAsync() => _reached.TrySetResult() ? _opened.Task : Task.CompletedTask;

    public void Open() => _opened.SetResult();
}
