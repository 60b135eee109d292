using System.IO.Pipelines;
using System.Text;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.SignalR.Tests;

/// <summary>A connection without a client, whose writes end as the test says.</summary>
internal sealed class StandIn(string id) : HubConnectionContext(
    new DefaultConnectionContext(id) { Transport = new NoTransport() },
    new HubConnectionContextOptions(),
    NullLoggerFactory.Instance)
{
    private readonly Channel<string> _written = Channel.CreateUnbounded<string>();

    public override IHubProtocol Protocol { get; set; } = new JsonHubProtocol();

    /// <summary>Gets the result of each write.</summary>
    public Task Writing { get; init; } = Task.CompletedTask;

    /// <summary>Gets the JSON of each message.</summary>
    public ChannelReader<string> Written => _written.Reader;

    public override ValueTask WriteAsync(SerializedHubMessage message, CancellationToken cancellationToken = default)
    {
        _written.Writer.TryWrite(Encoding.UTF8.GetString(message.GetSerializedMessage(Protocol).Span[..^1]));
        return new ValueTask(Writing);
    }

    private sealed class NoTransport : IDuplexPipe
    {
        public PipeReader Input { get; } = PipeReader.Create(Stream.Null);

        public PipeWriter Output { get; } = PipeWriter.Create(Stream.Null);
    }
}
