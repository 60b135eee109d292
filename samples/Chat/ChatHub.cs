using Microsoft.AspNetCore.SignalR;
using NodeGroups;
using NodeGroups.SignalR;

namespace Chat;

/// <summary>An ordinary hub, in which each room is a SignalR group.</summary>
internal sealed class ChatHub(IHubPresence<ChatHub> presence, INode node) : Hub<IChatClient>
{
    private const int TextLimit = 500;

    private static readonly string[] s_rooms = ["general", "support", "random"];

    private string? Room
    {
        get => Context.Items.TryGetValue(nameof(Room), out object? room) ? (string?)room : null;
        set => Context.Items[nameof(Room)] = value;
    }

    private string JoinedRoom => Room ?? throw new HubException("Join a room first.");

    public async Task Join(string room)
    {
        if (!s_rooms.Contains(room))
        {
            throw new HubException($"The rooms are {string.Join(", ", s_rooms)}.");
        }

        await LeaveAsync();
        await Groups.AddToGroupAsync(Context.ConnectionId, room);
        Room = room;
        await Clients.Group(room).OnlineChanged();
    }

    public Task Say(string text) => !string.IsNullOrWhiteSpace(text) && text.Length <= TextLimit
        ? Clients.Group(JoinedRoom).Said(new Line(JoinedRoom, Context.UserIdentifier!, node.Name, text))
        : throw new HubException($"A message has 1 to {TextLimit} characters.");

    /// <summary>Returns who is in the caller's room, on all instances.</summary>
    public async Task<Person[]> GetOnline()
    {
        if (Room is not { } room)
        {
            return [];
        }

        HubPresence online = await presence.GetGroupAsync(room);
        return [.. online.Connections.Select(one => new Person(one.UserId!, one.Server.Name)).Distinct()];
    }

    public override Task OnDisconnectedAsync(Exception? exception) => LeaveAsync();

    private async Task LeaveAsync()
    {
        if (Room is { } room)
        {
            Room = null;
            await Groups.RemoveFromGroupAsync(Context.ConnectionId, room);
            await Clients.Group(room).OnlineChanged();
        }
    }
}

/// <summary>What the hub tells a page.</summary>
public interface IChatClient
{
    Task Said(Line line);

    /// <summary>Lets the page ask who is online. It carries no list, because the list of one instance could overtake a
    /// newer one of another.</summary>
    Task OnlineChanged();
}

public sealed record Line(string Room, string Name, string Instance, string Text);

public sealed record Person(string Name, string Instance);
