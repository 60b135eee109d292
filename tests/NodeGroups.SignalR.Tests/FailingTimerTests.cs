using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace NodeGroups.SignalR.Tests;

/// <summary>On a real timer, an exception would end the process.</summary>
internal sealed class FailingTimerTests
{
    [Test]
    public async Task Timer_of_the_backplane_should_log_its_exception_and_run_again()
    {
        FakeTimeProvider clock = new();
        ServiceCollection services = new();
        services.AddSingleton<TimeProvider>(clock).AddFakeLogging().AddNodeGroups(static _ => { });
        await using ServiceProvider provider = services.BuildServiceProvider();
        TimeSpan second = TimeSpan.FromSeconds(1);
        int runs = 0;
        using ITimer timer =
            new BackplaneSetup(services, provider).Time.CreateTimer(Run, null, second, Timeout.InfiniteTimeSpan);

        clock.Advance(second);
        clock.Advance(second);

        Assert.That(runs, Is.EqualTo(2));
        Assert.That(provider.GetFakeLogCollector().LatestRecord.Id.Id, Is.EqualTo(1829));

        void Run(object? state)
        {
            if (++runs == 1)
            {
                throw new InsufficientMemoryException();
            }
        }
    }
}
