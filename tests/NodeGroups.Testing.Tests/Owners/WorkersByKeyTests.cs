using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>The service of the recipe "workers by key" runs unchanged under cuts and crashes.</summary>
public sealed class WorkersByKeyTests
{
    [Test]
    public Task No_mailbox_should_have_two_readers_or_none_for_over_20_seconds() =>
        TestCluster.RunManyAsync(Enumerable.Range(1, 4), static async cluster =>
        {
            for (int i = 1; i <= 3; i++)
            {
                await cluster.StartAsync($"w{i}", host => host.Services.AddHostedService<MailWorker>());
            }

            // The first start and each fault leave two hosts connected, so the rule applies all the time.
            Dictionary<string, TimeSpan?> wrongSince =
                MailWorker.Mailboxes.ToDictionary(key => key, _ => (TimeSpan?)null);
            using IDisposable rule = cluster.Always(() => MailWorker.Mailboxes.All(IsRightInTime));
            int[] faults = [0, 1, 2, 3, 4, 5];
            cluster.Random.Shuffle(faults);
            foreach (int fault in faults)
            {
                await cluster.DelayAsync(Seconds(25));
                await InjectAsync(cluster, fault);
            }

            await cluster.DelayAsync(Seconds(25));
            Assert.That(wrongSince.Values, Is.All.Null);

            bool IsRightInTime(string mailbox)
            {
                int readers = cluster.Hosts.Count(
                    host => host.IsRunning && host.Get<MailWorker>().Open.ContainsKey(mailbox));
                TimeSpan? since = wrongSince[mailbox] = readers == 1 ? null : wrongSince[mailbox] ?? cluster.Elapsed;
                return since is null || cluster.Elapsed - since <= Seconds(20);
            }
        });

    private static async Task InjectAsync(TestCluster cluster, int fault)
    {
        TestHost[] hosts = [.. cluster.Hosts];
        cluster.Random.Shuffle(hosts);
        Action inject = fault switch
        {
            0 => () => cluster.Cut(hosts[..1], hosts[1..]),
            1 => () => cluster.Cut(hosts[0], hosts[1]),
            2 => () => cluster.CutOneWay(hosts[0], hosts[1]),
            3 => () => cluster.Crash(hosts[0]),
            4 => () => cluster.Kill(hosts[0]),
            _ => () => cluster.Cut(hosts[..1], hosts[1..]),
        };
        inject();

        // The last kind ends at any moment of the hand-over.
        await cluster.DelayAsync(Seconds(fault == 5 ? cluster.Random.Next(1, 15) : cluster.Random.Next(25, 60)));
        cluster.Heal();
        if (!hosts[0].IsRunning)
        {
            await cluster.RestartAsync(hosts[0]);
        }
    }
}
