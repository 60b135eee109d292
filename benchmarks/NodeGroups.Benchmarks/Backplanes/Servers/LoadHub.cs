using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>The hub of all measurements.</summary>
internal sealed class LoadHub : Hub
{
    public const string Path = "/load";
    public const string Group = "room";

    /// <summary>The clients' method, which takes the text of a <see cref="LoadMessage"/>.</summary>
    public const string Method = "Take";

    /// <returns>The id of the caller's connection.</returns>
    public async Task<string> Join()
    {
        await Groups.AddToGroupAsync(Context.ConnectionId, Group);
        return Context.ConnectionId;
    }
}
