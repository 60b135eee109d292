using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Caching;

/// <summary>Recognizes the paused circuits that Blazor Server stores in HybridCache. Without an L2 cache, memory has
/// their only copy, and no other instance can change them.</summary>
internal static class BlazorCircuits
{
    private const string Tag = "Microsoft.AspNetCore.Components.Server.PersistedCircuitState";
    private const string Namespace = "Microsoft.AspNetCore.Components.Server.Circuits";

    /// <summary>Returns whether the application has Blazor Server.</summary>
    public static bool AreRegistered(IServiceCollection services) =>
        services.Any(static service => service.ServiceType.Namespace == Namespace);

    public static bool IsCircuit(Load load) => load.Tags is [Tag];
}
