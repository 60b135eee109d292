using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.AspNetCore.Tests.Lifetime;

/// <summary>Connects clients to the hub, and closes their connections when the host stops. SignalR's own transports block a
/// thread for that, which virtual time does not allow.</summary>
internal sealed class PipeConnections(HubConnectionHandler<WorkHub> hub, IHostApplicationLifetime lifetime, Sender sender) : IConnectionFactory
{
    public ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        Pipe up = new();
        Pipe down = new();
        sender.Requests.Add(hub.OnConnectedAsync(new DefaultConnectionContext { Transport = new Ends(up.Reader, down.Writer) }));
        lifetime.ApplicationStopping.Register(() => up.Writer.Complete());
        return new(new DefaultConnectionContext { Transport = new Ends(down.Reader, up.Writer) });
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
