using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Logging.Testing;

namespace NodeGroups.SignalR.Tests;

/// <summary>An application's hub protocol throws for the result of a client.</summary>
internal sealed class FailingProtocolTests
{
    [Test]
    public async Task Result_that_cannot_be_forwarded_should_be_logged_once_and_counted()
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        FailingProtocol protocol = new();
        StandIn asked = new("asked") { Protocol = protocol };
        await farm[0].Manager.OnConnectedAsync(asked);
        using MetricCollector<long> dropped = farm[0].Collect("dropped");

        for (int i = 0; i < 2; i++)
        {
            Task<int> result = farm[1].Manager.InvokeConnectionAsync<int>("asked", "Ask", [], CancellationToken.None);
            string id = JsonElement.Parse(await asked.Written.ReadAsync()).GetProperty("invocationId").GetString()!;
            await farm[0].Manager.SetConnectionResultAsync("asked", CompletionMessage.WithResult(id, 1));
            await Assert.ThatAsync(
                () => result, Throws.TypeOf<HubException>().With.Message.EqualTo(protocol.Failure.Message));
        }

        IReadOnlyList<FakeLogRecord> lines = farm[0].App.Services.GetFakeLogCollector().GetSnapshot();
        Assert.That(lines.Single(static line => line.Id.Id == 1827).Exception, Is.SameAs(protocol.Failure));
        Assert.That(dropped.GetMeasurementSnapshot().EvaluateAsCounter(), Is.EqualTo(2));
    }

    [Test]
    public void Result_that_cannot_be_read_should_throw_with_the_inner_exception()
    {
        FailingProtocol protocol = new();
        using ServiceProvider services = new ServiceCollection()
            .AddLogging().AddSignalRCore().Services.AddSingleton<IHubProtocol>(protocol).BuildServiceProvider();
        HubProtocols protocols = new(services.GetRequiredService<IHubProtocolResolver>(), supported: null);

        Assert.That(
            () => protocols.ReadCompletion(new SerializedMessage(protocol.Name, new byte[1]), typeof(int)),
            Throws.TypeOf<HubException>().With.InnerException.SameAs(protocol.Failure));
    }

    private sealed class FailingProtocol : IHubProtocol
    {
        public Exception Failure { get; } = new InvalidDataException("It fails on purpose.");

        public string Name => "json";

        public int Version => 1;

        public TransferFormat TransferFormat => TransferFormat.Text;

        public bool IsVersionSupported(int version) => true;

        public ReadOnlyMemory<byte> GetMessageBytes(HubMessage message) => throw Failure;

        public void WriteMessage(HubMessage message, IBufferWriter<byte> output) => throw Failure;

        public bool TryParseMessage(
            ref ReadOnlySequence<byte> input, IInvocationBinder binder, [NotNullWhen(true)] out HubMessage? message) =>
            throw Failure;
    }
}
