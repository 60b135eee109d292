namespace NodeGroups;

/// <summary>The status of one service that a group has activated on a node. Immutable.</summary>
/// <param name="Group">The group.</param>
/// <param name="Service">The service's name.</param>
/// <param name="IsActive">Whether the service is running.</param>
/// <param name="Error">Type name and message of the error; null if the service is running.</param>
public sealed record ServiceStatus(GroupName Group, string Service, bool IsActive, string? Error)
{
    /// <summary>Gets why the service is not active, or null if it is running. Control characters are replaced, because
    /// the text may come from another node.</summary>
    public string? Error { get; init; } = Error is null ? null : PrintableText.From(Error);
}
