using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Runtime;

/// <summary>
/// Creates the dependency injection scopes in which an application's handlers and subscribers run. Thread-safe.
/// </summary>
internal sealed class ApplicationScopes
{
    private volatile IServiceScopeFactory? _factory;

    /// <summary>Gets the gate that opens when the application has finished starting.</summary>
    public HandlerGate Started { get; } = new();

    /// <summary>Creates all later scopes from this service provider.</summary>
    public void Use(IServiceProvider services) => _factory = services.GetRequiredService<IServiceScopeFactory>();

    /// <returns>Null if the service provider is being disposed. It refuses scopes before it stops its node.</returns>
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
