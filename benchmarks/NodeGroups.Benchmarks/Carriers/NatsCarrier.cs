using System.Threading.Channels;
using NATS.Client.Core;

namespace NodeGroups.Benchmarks.Carriers;

/// <summary>A subject of a NATS server, over TLS.</summary>
internal sealed class NatsCarrier(NatsConnection connection) : ICarrier
{
    private const string Subject = "benchmark";

    public static NatsCarrier For(string address, string certificateFile) => new(new NatsConnection(new NatsOpts
    {
        Url = $"tls://{address}",
        TlsOpts = new NatsTlsOpts { CaFile = certificateFile },

        // By default, the client drops what its reader does not take in time.
        SubPendingChannelFullMode = BoundedChannelFullMode.Wait,

        // The server can stall a publisher for ten seconds when a reader has stopped, and the default is five.
        CommandTimeout = TimeSpan.FromMinutes(1),
    }));

    public async Task OpenAsync(int participants, Action<ReadOnlyMemory<byte>>? receive)
    {
        if (receive is not null)
        {
            _ = ReadAsync(await connection.SubscribeCoreAsync<byte[]>(Subject), receive);
        }

        await connection.PingAsync();
    }

    public ValueTask SendAsync(byte[] message) => connection.PublishAsync(Subject, message);

    private static async Task ReadAsync(INatsSub<byte[]> subscription, Action<ReadOnlyMemory<byte>> receive)
    {
        await foreach (NatsMsg<byte[]> message in subscription.Msgs.ReadAllAsync())
        {
            receive(message.Data);
        }
    }
}
