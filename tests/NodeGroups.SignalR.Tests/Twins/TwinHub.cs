using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>The hub of all twins. It reports that a connection is ready, and sends a farewell as chats do.</summary>
internal sealed class TwinHub : Hub
{
    public const string FarewellKey = "farewell";

    public override Task OnConnectedAsync() => Clients.Caller.SendAsync(PipeClient.Marker, 0, 0, null);

    public override async Task OnDisconnectedAsync(Exception? exception)
    {
        if (Context.Items.ContainsKey(FarewellKey))
        {
            // This token is always cancelled here.
            await Groups.RemoveFromGroupAsync(Context.ConnectionId, "lobby", Context.ConnectionAborted);
            await Clients.Others.SendAsync("Farewell", 0, 0, Context.ConnectionId);
        }
    }
}
