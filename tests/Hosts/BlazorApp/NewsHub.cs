using Microsoft.AspNetCore.SignalR;

namespace BlazorApp;

/// <summary>The application's own hub, beside that of Blazor.</summary>
public sealed class NewsHub : Hub
{
    public const string Readers = "readers";

    public string GetConnectionId() => Context.ConnectionId;

    public Task Subscribe() => Groups.AddToGroupAsync(Context.ConnectionId, Readers);
}
