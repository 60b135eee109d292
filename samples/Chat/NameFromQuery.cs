using Microsoft.AspNetCore.SignalR;

namespace Chat;

/// <summary>Believes the name that a client gives. A real application signs its users in instead.</summary>
internal sealed class NameFromQuery : IUserIdProvider
{
    public string GetUserId(HubConnectionContext connection)
    {
        string? name = connection.GetHttpContext()?.Request.Query["name"];
        return name?.Trim() is { Length: > 0 and <= 30 } valid ? valid : "Guest";
    }
}
