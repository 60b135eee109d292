using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Tests;

/// <summary>The log of a node in a container, which is written in the background.</summary>
internal static class HostedLog
{
    /// <inheritdoc cref="Node.FlushLogAsync"/>
    public static Task FlushLogAsync(this IServiceProvider services) =>
        ((Node)services.GetRequiredService<NodeStarter>().Running).FlushLogAsync();
}
