using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Runtime;

/// <summary>What the handlers and subscribers of an application run in. Thread-safe.</summary>
internal sealed class ApplicationScopes
{
    private volatile IServiceScopeFactory? _factory;

    /// <summary>Gets the gate that opens when the application's start has ended.</summary>
    public HandlerGate Started { get; } = new();

    /// <summary>Takes all further scopes from a container.</summary>
    public void Use(IServiceProvider services) => _factory = services.GetRequiredService<IServiceScopeFactory>();

    /// <returns>Null if the container is being disposed, which it refuses scopes for before it stops its node.</returns>
    public AsyncServiceScope? TryCreate()
    {
        try
        {
            return _factory!.CreateAsyncScope();
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
    }
}
