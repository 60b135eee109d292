using System.Reflection;
using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;

namespace NodeGroups.Conventions.Tests;

/// <summary>The assemblies of the shipped packages.</summary>
internal static class Packages
{
    private const BindingFlags Declared = BindingFlags.Static | BindingFlags.Instance
        | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public static Assembly Protocol { get; } = typeof(NodeMachine).Assembly;

    public static Assembly Core { get; } = typeof(ITransport).Assembly;

    public static Assembly Simulation { get; } = Assembly.Load("NodeGroups.Simulation");

    public static Assembly AspNetCore { get; } = Assembly.Load("NodeGroups.AspNetCore");

    public static Assembly Testing { get; } = Assembly.Load("NodeGroups.Testing");

    public static Assembly Tool { get; } = Assembly.Load("NodeGroups.Tool");

    /// <summary>Gets the packages that connect another framework to a node.</summary>
    public static Integration[] Integrations { get; } =
    [
        new("NodeGroups.Cron", "NodeGroups", "Cronos", "Microsoft.Extensions.Hosting"),
        new("NodeGroups.FusionCache", "NodeGroups.Caching", "ZiggyCreatures.FusionCache"),
        new("NodeGroups.HybridCache", "NodeGroups.Caching", "Microsoft.Extensions.Caching.Hybrid"),
        new("NodeGroups.ServiceDiscovery", "NodeGroups", "Microsoft.Extensions.ServiceDiscovery"),
        new("NodeGroups.SignalR", "NodeGroups.SignalR"),
    ];

    /// <summary>Gets the packages that run in an application, and so have options and log events.</summary>
    public static IEnumerable<Assembly> InApplications =>
        [Core, AspNetCore, .. Integrations.Select(one => one.Assembly)];

    public static IEnumerable<Assembly> All => [Protocol, Simulation, Testing, Tool, .. InApplications];

    /// <summary>Gets their log events. One in a file that several packages compile counts once.</summary>
    public static IEnumerable<LoggerMessageAttribute> LogEvents =>
        LogMethods.Select(method => method.GetCustomAttribute<LoggerMessageAttribute>()!);

    public static IEnumerable<MethodInfo> LogMethods =>
        All.SelectMany(assembly => assembly.GetTypes())
            .SelectMany(type => type.GetMethods(Declared))
            .DistinctBy(method => $"{method.DeclaringType} {method}")
            .Where(method => method.IsDefined(typeof(LoggerMessageAttribute)));
}

/// <summary>A package that connects another framework to a node.</summary>
/// <param name="Name">The package.</param>
/// <param name="Namespace">The namespace of its public types, apart from extensions.</param>
/// <param name="Dependencies">The packages of its framework.</param>
internal sealed record Integration(string Name, string Namespace, params string[] Dependencies)
{
    public Assembly Assembly => Assembly.Load(Name);

    public string Project => $"src/{Name}/{Name}.csproj";
}
