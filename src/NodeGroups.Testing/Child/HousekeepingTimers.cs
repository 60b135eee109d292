using System.Reflection;

namespace NodeGroups.Testing;

/// <summary>
/// Recognizes the real timers that a test in virtual time tolerates: libraries start them for housekeeping, an
/// application cannot avoid them, and no result depends on them.
/// </summary>
internal static class HousekeepingTimers
{
    private static readonly string[] s_assemblies =
    [
        "Microsoft.Data.Sqlite", // prunes its pool of connections
        "Microsoft.Extensions.Http", // retires handlers
        "Microsoft.Extensions.Caching.Hybrid", // limits the read of a tag
        "Microsoft.AspNetCore.Session", // limits loads and commits
        "Microsoft.AspNetCore.Http.Connections", // looks for dead connections
        "Microsoft.AspNetCore.SignalR.Core", // limits handshakes
        "Microsoft.AspNetCore.Http.Connections.Client", // limits the closing of a connection
        "Microsoft.AspNetCore.SignalR.Client.Core", // limits handshakes, and pings
        "OpenTelemetry", // looks for a file that switches its own diagnostics on
    ];

    /// <summary>Returns whether this thread is starting such a timer.</summary>
    /// <remarks>
    /// The rate-limiting middleware always starts one, and so does an application's own global limiter.
    /// </remarks>
    public static bool IsStarting() =>
        (CallSite.FindMethod() is { } caller && IsHousekeeping(caller)) || CallSite.IsWithin("System.Threading.RateLimiting");

    private static bool IsHousekeeping(MethodBase caller) => caller.DeclaringType?.Assembly.GetName().Name switch
    {
        // FusionCache's constructor uses a timer to log advice later. Its other timers are timeouts, which affect
        // results.
        "ZiggyCreatures.FusionCache" => $"{caller.DeclaringType.Name}{caller.Name}".Contains("ctor>", StringComparison.Ordinal),
        var assembly => s_assemblies.Contains(assembly),
    };
}
