namespace NodeGroups.SignalR;

/// <summary>The kinds of address of a SignalR message. The numbers are on the wire.</summary>
internal enum RouteKind
{
    All = 0,
    Connection = 1,
    Group = 2,
    User = 3,
}

/// <summary>An address of a SignalR message: all connections, one connection, a group or a user.</summary>
internal readonly record struct RouteKey(RouteKind Kind, string Name)
{
    public static RouteKey All { get; } = new(RouteKind.All, "");

    public static RouteKey Connection(string connectionId) =>
        new(RouteKind.Connection, connectionId ?? throw new ArgumentNullException(nameof(connectionId)));

    public static RouteKey Group(string groupName) =>
        new(RouteKind.Group, groupName ?? throw new ArgumentNullException(nameof(groupName)));

    public static RouteKey User(string userId) =>
        new(RouteKind.User, userId ?? throw new ArgumentNullException(nameof(userId)));
}
