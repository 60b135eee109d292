using System.Threading.Channels;
using Microsoft.AspNetCore.Components.Server.Circuits;

namespace BlazorApp;

/// <summary>Reports the circuits that end on any instance in this process.</summary>
public sealed class ClosedCircuits : CircuitHandler
{
    public static Channel<string> Ids { get; } = Channel.CreateUnbounded<string>();

    public override Task OnCircuitClosedAsync(Circuit circuit, CancellationToken cancellationToken) =>
        Ids.Writer.WriteAsync(circuit.Id, CancellationToken.None).AsTask();
}
