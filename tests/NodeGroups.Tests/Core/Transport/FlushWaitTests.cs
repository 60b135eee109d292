using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class FlushWaitTests
{
    [TestCase(0, 1.0)]
    [TestCase(2, 3.0)]
    [TestCase(100, 6.0)]
    public async Task Wait_should_end_a_second_after_the_last_progress_or_after_six(int progressSeconds, double seconds)
    {
        WaitingTimes time = new();
        long started = time.GetTimestamp();

        Task waiting = FlushWait.RunAsync(new TaskCompletionSource().Task, Progress, time);
        while (time.Waits.ReadAsync().AsTask() is var next && await Task.WhenAny(waiting, next) == next)
        {
            time.Advance(await next);
        }

        Assert.That(time.GetElapsedTime(started).TotalSeconds, Is.EqualTo(seconds).Within(0.01));

        long Progress() => Math.Min(time.GetElapsedTime(started).Ticks, progressSeconds * TimeSpan.TicksPerSecond);
    }
}
