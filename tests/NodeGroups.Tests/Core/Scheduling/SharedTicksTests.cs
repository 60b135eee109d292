using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

internal sealed class SharedTicksTests
{
    private static readonly TimeSpan s_period = TimeSpan.FromMilliseconds(7);

    [Test]
    public async Task Checks_should_run_though_earlier_ones_have_ended()
    {
        NodeTime time = NodeTime.Of(TimeProvider.System);
        for (int round = 0; round < 2; round++)
        {
            TaskCompletionSource first = new(TaskCreationOptions.RunContinuationsAsynchronously);
            TaskCompletionSource second = new(TaskCreationOptions.RunContinuationsAsynchronously);
            using IDisposable firstTicks = SharedTicks.Start(time, s_period, () => first.TrySetResult());
            using IDisposable secondTicks = SharedTicks.Start(time, s_period, () => second.TrySetResult());
            await Task.WhenAll(first.Task, second.Task).WaitAsync(TimeSpan.FromSeconds(60));
        }
    }

    [Test]
    public void A_clock_of_the_application_should_have_its_own_ticks()
    {
        FakeTimeProvider time = new();
        int runs = 0;
        using (SharedTicks.Start(NodeTime.Of(time), s_period, () => runs++))
        {
            time.Advance(3 * s_period);
            Assert.That(runs, Is.EqualTo(3));
        }

        time.Advance(s_period);
        Assert.That(runs, Is.EqualTo(3));
    }
}
