using System.Diagnostics.CodeAnalysis;
using System.Net;

namespace NodeGroups.Transport;

/// <summary>Limits the concurrent handshakes of incoming connections, in total and per remote host, and each host's
/// rate. The local machine has no per-host limit. Thread-safe.</summary>
/// <remarks>
/// A few hosts could take all slots with connections that send nothing, and lock out other nodes. So when all slots are
/// taken, a new connection may displace the oldest handshake of the host with the most slots. That host must have at
/// least two slots more than the new connection's host.
/// <para>A host without a slot needs no such difference if that handshake is over a second old. Younger handshakes are
/// spared, because many nodes may start at the same time.</para>
/// </remarks>
internal sealed class HandshakeGate(TransportLimits limits, TimeProvider time)
{
    private static readonly TimeSpan s_displacementDelay = TimeSpan.FromSeconds(1);
    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, List<Slot>> _hosts = [];
    private readonly HandshakeRates _rates = new(limits.HandshakesPerSecondPerAddress, time);
    private int _pending;

    /// <summary>Takes a slot for a handshake. Release it with <see cref="Leave"/>.</summary>
    /// <param name="host">The host at the other end.</param>
    /// <param name="handshake">Is cancelled if another host takes the slot.</param>
    /// <param name="reached">The name of the limit that was reached; null on success.</param>
    public bool TryEnter(
        IPAddress host, CancellationTokenSource handshake, [NotNullWhen(false)] out string? reached)
    {
        CancellationTokenSource? displaced = null;
        lock (_gate)
        {
            List<Slot> own = _hosts.GetValueOrDefault(host) ?? [];
            reached = FindLimit(host, own.Count);
            if (reached is null && _pending >= limits.PendingHandshakes && !TryDisplace(own.Count, out displaced))
            {
                reached = nameof(limits.PendingHandshakes);
            }

            if (reached is not null)
            {
                return false;
            }

            own.Add(new Slot(handshake, time.GetTimestamp()));
            _hosts[host] = own;
            _pending++;
        }

        Cancel(displaced);
        return true;
    }

    /// <summary>Releases a slot.</summary>
    /// <returns>False if another host has taken it.</returns>
    public bool Leave(IPAddress host, CancellationTokenSource handshake)
    {
        lock (_gate)
        {
            return Remove(host, handshake);
        }
    }

    /// <summary>Returns the name of a per-host limit that is reached; null if there is none.</summary>
    private string? FindLimit(IPAddress host, int own) =>
        IPAddress.IsLoopback(host) ? null
        : own >= limits.PendingHandshakesPerAddress ? nameof(limits.PendingHandshakesPerAddress)
        : _rates.TryTake(host) ? null
        : nameof(limits.HandshakesPerSecondPerAddress);

    private static void Cancel(CancellationTokenSource? displaced)
    {
        try
        {
            displaced?.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The handshake has just ended.
        }
    }

    /// <summary>Frees the oldest slot of the host with the most slots, if the rule of this class allows it.</summary>
    private bool TryDisplace(int own, [NotNullWhen(true)] out CancellationTokenSource? displaced)
    {
        (IPAddress host, List<Slot> slots) =
            _hosts.MaxBy(static entry => (entry.Value.Count, -entry.Value[0].Since));
        bool isFree = slots.Count > own + 1 || (own == 0 && time.GetElapsedTime(slots[0].Since) > s_displacementDelay);
        displaced = isFree ? slots[0].Handshake : null;
        return displaced is not null && Remove(host, displaced);
    }

    private bool Remove(IPAddress host, CancellationTokenSource handshake)
    {
        if (!_hosts.TryGetValue(host, out List<Slot>? slots)
            || slots.RemoveAll(slot => slot.Handshake == handshake) == 0)
        {
            return false;
        }

        _pending--;
        if (slots.Count == 0)
        {
            _hosts.Remove(host);
        }

        return true;
    }

    private readonly record struct Slot(CancellationTokenSource Handshake, long Since);
}
