using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>An endpoint, and what its client does.</summary>
/// <param name="Name">The last segment of the endpoint's path.</param>
/// <param name="Expected">A part of what is observed with HTTP/1.1 in the first fixed pipeline that fits. It shows
/// that the case does what it is for.</param>
/// <param name="Endpoint">The handler; null if the case uses a hub or a page.</param>
internal sealed record Case(string Name, string Expected, Delegate? Endpoint)
{
    public Case(string name, string expected, Func<HttpContext, Task> endpoint)
        : this(name, expected, (Delegate)new RequestDelegate(endpoint))
    {
    }

    public static Case[] All { get; } =
        [.. RequestCases.All, .. ResponseCases.All, .. MistakeCases.All, .. StreamCases.All, .. FrameworkCases.All];

    public Func<Visitor, Task> Client { get; init; } = static visitor => visitor.SendAsync("GET");

    public Action<IEndpointConventionBuilder>? Conventions { get; init; }

    /// <summary>Gets the parts that the pipeline must have.</summary>
    public string[] Needs { get; init; } = [];

    /// <summary>Gets the parts with which the case would not end, or would have a race, even on one instance.</summary>
    public string[] Excludes { get; init; } = [];

    /// <summary>Gets whether the server resets the connection, so that the client gets any part of what was sent
    /// before.</summary>
    public bool IsReset { get; init; }

    public bool Fits(Pipeline pipeline) => Needs.All(pipeline.Has) && !Excludes.Any(pipeline.Has);

    public override string ToString() => Name;
}
