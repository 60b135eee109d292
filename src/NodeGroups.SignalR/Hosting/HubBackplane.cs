using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Options;

namespace NodeGroups.SignalR;

/// <summary>
/// A service provider's reference to the shared backplane of a SignalR hub. Disposal releases the reference.
/// </summary>
internal sealed class HubBackplane<THub> : IAsyncDisposable, IDisposable
    where THub : Hub
{
    private readonly SharedBackplanes _shared;
    private int _isDisposed;

    public HubBackplane(
        SharedBackplanes shared,
        BackplaneSetup setup,
        IHubProtocolResolver resolver,
        IOptions<HubOptions> allOptions,
        IOptions<HubOptions<THub>> hubOptions)
    {
        HubProtocols protocols = new(resolver, hubOptions.Value.SupportedProtocols ?? allOptions.Value.SupportedProtocols);
        _shared = shared;

        // Unlike FullName, ToString puts no assembly versions into the name of a generic hub.
        Value = shared.Acquire(setup, typeof(THub).ToString(), protocols);
    }

    public Backplane Value { get; }

    public ValueTask DisposeAsync() => new(ReleaseAsync());

    /// <summary>
    /// Releases the backplane in the background, for a service provider that is disposed synchronously.
    /// </summary>
    public void Dispose() => _ = ReleaseAsync();

    private Task ReleaseAsync() => Interlocked.Exchange(ref _isDisposed, 1) == 0 ? _shared.ReleaseAsync(Value) : Task.CompletedTask;
}
