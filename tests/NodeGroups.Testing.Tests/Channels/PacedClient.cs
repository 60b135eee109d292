using System.Text.Json;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Testing.Tests;

/// <summary>A SignalR connection whose client reads at a given rate, in virtual time.</summary>
internal sealed class PacedClient(TestCluster cluster, string id) : HubConnectionContext(
    new DefaultConnectionContext(id), new HubConnectionContextOptions(), NullLoggerFactory.Instance)
{
    /// <summary>A socket accepts much at once, and then nothing until its client has read that.</summary>
    private const int StepBytes = 1_500_000;

    private int _bytesOfStep;

    public override IHubProtocol Protocol { get; set; } = new JsonHubProtocol();

    public double MegabitsPerSecond { get; set; } = double.PositiveInfinity;

    /// <summary>Gets or sets the cluster's time before which no write ends.</summary>
    public TimeSpan BlockedUntil { get; set; }

    /// <summary>Gets the method of each message.</summary>
    public List<string> Received { get; } = [];

    public bool IsClosed { get; private set; }

    public override void Abort() => IsClosed = true;

    public override async ValueTask WriteAsync(
        SerializedHubMessage message, CancellationToken cancellationToken = default)
    {
        ReadOnlyMemory<byte> bytes = message.GetSerializedMessage(Protocol);
        Received.Add(JsonElement.Parse(bytes.Span[..^1]).GetProperty("target").GetString()!);
        _bytesOfStep += bytes.Length;
        if (_bytesOfStep >= StepBytes)
        {
            TimeSpan start = BlockedUntil > cluster.Elapsed ? BlockedUntil : cluster.Elapsed;
            BlockedUntil = start + Seconds(_bytesOfStep * 8 / 1e6 / MegabitsPerSecond);
            _bytesOfStep = 0;
        }

        if (BlockedUntil > cluster.Elapsed)
        {
            await Task.Delay(BlockedUntil - cluster.Elapsed, cluster.Clock, cancellationToken);
        }
    }
}
