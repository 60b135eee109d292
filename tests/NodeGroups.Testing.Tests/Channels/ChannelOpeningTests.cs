using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Channels;

namespace NodeGroups.Testing.Tests;

/// <summary>Whom a channel reaches at the moment when it is open.</summary>
internal sealed class ChannelOpeningTests
{
    [Test]
    public Task Nodes_that_join_together_through_different_seeds_should_reach_each_other_at_once() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            List<(INode Node, INodeChannel Channel)> open = [];
            TestHost[] seeds = await cluster.StartManyAsync(3);
            await Task.WhenAll(seeds.Select(OpenAsync));
            await cluster.DelayAsync(Seconds(10));

            TimeSpan time = await cluster.MeasureAsync(() => Task.WhenAll(Enumerable.Range(0, 6).Select(JoinAsync)));

            Assert.That(time, Is.LessThan(Seconds(1)));

            async Task JoinAsync(int number) => await OpenAsync(await cluster.StartAsync(
                $"new{number}",
                host => host.Services.AddNodeGroups(options => options.Seeds.Add(seeds[number % 3].Address)),
                new TestHostSetup { KeepsSeeds = true }));

            async Task OpenAsync(TestHost host)
            {
                INodeChannel channel = await host.Node.OpenChannelAsync("news", new NoReceiver());
                foreach ((INode other, INodeChannel its) in open)
                {
                    Assert.That(channel.Recipients.Select(static member => member.Name), Does.Contain(other.Name));
                    Assert.That(its.Recipients.Select(static member => member.Name), Does.Contain(host.Name));
                }

                open.Add((host.Node, channel));
            }
        });

    [Test]
    public Task Member_should_hear_of_a_gap_if_a_channel_has_opened_and_dropped_messages_behind_a_cut() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            NoReceiver receiver = new();
            await hosts[0].Node.OpenChannelAsync("news", receiver);
            cluster.Cut(hosts[0], hosts[1]);
            INodeChannel late = await hosts[1].Node.OpenChannelAsync("news", new NoReceiver());
            await late.SendAsync(late.Recipients.Single(), new byte[1]);
            await cluster.DelayAsync(Seconds(90));

            cluster.Heal();

            await cluster.UntilAsync(() => late.Members.Count == 1);
            await cluster.DelayAsync(Seconds(1));
            Assert.That(receiver.Gaps, Is.EqualTo(1));
        });

    private sealed class NoReceiver : IChannelReceiver
    {
        public int Gaps { get; private set; }

        public void OnMessage(Member sender, ReadOnlyMemory<byte> message)
        {
        }

        public void OnGap(Member sender) => Gaps++;

        public void OnMemberLost(Member member)
        {
        }
    }
}
