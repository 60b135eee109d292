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
}
