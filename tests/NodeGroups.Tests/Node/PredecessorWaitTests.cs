using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Values;

namespace NodeGroups.Tests;

internal sealed class PredecessorWaitTests
{
    [Test]
    public async Task Start_should_pause_between_its_attempts()
    {
        FakeTimeProvider time = new();
        PredecessorWait wait = new(TimeSpan.FromSeconds(30), time, NullLogger.Instance);
        int attempts = 0;

        ValueTask<int> opening = wait.OpenAsync(OpenAtSecondAttempt, CancellationToken.None);
        Assert.That(attempts, Is.EqualTo(1));

        time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(await opening, Is.EqualTo(2));

        ValueTask<int> OpenAtSecondAttempt()
        {
            attempts++;
            return attempts > 1 ? new(attempts) : throw new DataFolderException("It is in use.") { IsInUse = true };
        }
    }

    [Test]
    public void Cancelled_start_should_make_no_further_attempt()
    {
        FakeTimeProvider time = new();
        using CancellationTokenSource stop = new();
        PredecessorWait wait = new(TimeSpan.FromSeconds(30), time, NullLogger.Instance);
        int attempts = 0;
        Task<int> opening = wait.OpenAsync(OpenAtSecondAttempt, stop.Token).AsTask();

        stop.Cancel();
        time.Advance(TimeSpan.FromSeconds(1));

        Assert.That(async () => await opening, Throws.InstanceOf<OperationCanceledException>());

        ValueTask<int> OpenAtSecondAttempt() => ++attempts > 1 ? new(attempts) : throw new DataFolderException("It is in use.") { IsInUse = true };
    }
}
