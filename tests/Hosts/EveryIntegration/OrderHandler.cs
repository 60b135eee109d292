using Microsoft.AspNetCore.SignalR;
using NodeGroups;
using NodeGroups.DeployedApp;

namespace EveryIntegration;

/// <summary>Works on an order for a second, changes this instance's row of it, and notifies the hub's clients.</summary>
internal sealed class OrderHandler(INode node, Copies copies, IHubContext<OrderHub> hub) : IDisposable
{
    /// <summary>Keeps the hub's messages in the order of their numbers, so that a client can see a gap.</summary>
    private readonly SemaphoreSlim _sending = new(1);
    private long _sent;

    public static RpcMethod<string, string> Method { get; } = RpcMethod.Create("order", Json.Default.String, Json.Default.String);

    /// <returns>The instance's name, and the number and time of its message to the clients.</returns>
    public async Task<string> HandleAsync(string order, CancellationToken cancellationToken)
    {
        await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);

        // With one row for all instances, the invalidations of the others would hide a lost one.
        await copies.ChangeAsync($"{order}-{node.Name}");
        await _sending.WaitAsync(cancellationToken);
        try
        {
            DateTimeOffset time = DateTimeOffset.UtcNow;
            await hub.Clients.All.SendAsync("Changed", node.Name, ++_sent, cancellationToken);
            Journal.Write("returned");
            return $"{node.Name} {_sent} {time:O}";
        }
        finally
        {
            _sending.Release();
        }
    }

    public void Dispose() => _sending.Dispose();
}
