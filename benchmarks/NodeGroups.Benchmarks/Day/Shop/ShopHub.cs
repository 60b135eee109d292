using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.Benchmarks.Day;

/// <summary>The hub of the shop. Its clients only listen.</summary>
internal sealed class ShopHub : Hub
{
    public const string Path = "/hub";

    /// <summary>The clients' method that takes the port of their instance, once for each connection.</summary>
    public const string Connected = "Connected";

    /// <summary>The clients' method that takes the number and the text of a message.</summary>
    public const string Said = "Said";

    public override Task OnConnectedAsync() => Clients.Caller.SendAsync(Connected, Context.GetHttpContext()!.Connection.LocalPort);
}
