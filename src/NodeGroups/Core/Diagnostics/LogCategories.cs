namespace NodeGroups;

/// <summary>The logger categories of the library. A filter on <c>NodeGroups</c> matches all of them.</summary>
internal static class LogCategories
{
    /// <summary>The node itself, its membership and its gossip.</summary>
    public const string Node = "NodeGroups.Node";

    /// <summary>Groups, services and schedules.</summary>
    public const string Groups = "NodeGroups.Groups";

    /// <summary>Shared values, tags and the data folder.</summary>
    public const string Values = "NodeGroups.Values";

    /// <summary>Handlers of calls and invocations.</summary>
    public const string Calls = "NodeGroups.Calls";

    /// <summary>Channels.</summary>
    public const string Channels = "NodeGroups.Channels";

    /// <summary>Connections.</summary>
    public const string Transport = "NodeGroups.Transport";

    /// <summary>Child nodes.</summary>
    public const string Processes = "NodeGroups.Processes";
}
