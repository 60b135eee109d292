using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Options;

namespace NodeGroups.SignalR;

/// <summary>One container's use of a hub's backplane.</summary>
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

        // Unlike FullName, this has no versions of assemblies in the name of a generic hub.
        Value = shared.Acquire(setup, typeof(THub).ToString(), protocols);
    }

    public Backplane Value { get; }

    public ValueTask DisposeAsync() => new(ReleaseAsync());

    /// <summary>Closes in the background, for a container that is not disposed asynchronously.</summary>
    public void Dispose() => _ = ReleaseAsync();

    private Task ReleaseAsync() => Interlocked.Exchange(ref _isDisposed, 1) == 0 ? _shared.ReleaseAsync(Value) : Task.CompletedTask;
}
