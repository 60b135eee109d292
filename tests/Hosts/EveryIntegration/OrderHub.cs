using Microsoft.AspNetCore.SignalR;

namespace EveryIntegration;

/// <summary>Greets each client. A client's handshake ends before the backplane knows it, whereas the greeting follows that.</summary>
internal sealed class OrderHub : Hub
{
    public override Task OnConnectedAsync() => Clients.Caller.SendAsync("Connected");
}
