using NodeGroups.Channels;

namespace NodeGroups.Testing.Tests;

/// <summary>What one message of a channel leaves behind for the next.</summary>
internal sealed class ChannelContextTests
{
    [Test]
    public Task AsyncLocal_that_a_receiver_sets_should_not_reach_the_next_message() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(2);
        TenantReceiver receiver = new();
        await hosts[1].Node.OpenChannelAsync("orders", receiver);
        INodeChannel channel = await hosts[0].Node.OpenChannelAsync("orders", new TenantReceiver());

        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => channel.SendAsync(channel.Recipients[0], new byte[1]).AsTask()));
        await cluster.UntilAsync(() => receiver.Found.Count == 10);

        Assert.That(receiver.Found, Is.All.Null);
    });

    private sealed class TenantReceiver : IChannelReceiver
    {
        private readonly AsyncLocal<string> _tenant = new();

        public List<string?> Found { get; } = [];

        public void OnMessage(Member sender, ReadOnlyMemory<byte> message)
        {
            Found.Add(_tenant.Value);
            _tenant.Value = "ann";
        }

        public void OnGap(Member sender)
        {
        }

        public void OnMemberLost(Member member)
        {
        }
    }
}
