namespace Cluster.Nodes;

/// <summary>The wrong deliveries in one group. Both counts must stay 0.</summary>
/// <param name="Duplicates">Rumors that a handler saw again.</param>
/// <param name="OutOfOrder">Rumors that a handler saw after a later one of the same origin.</param>
internal sealed record DeliveryFaults(long Duplicates, long OutOfOrder)
{
    public static readonly DeliveryFaults None = new(0, 0);

    public static DeliveryFaults operator +(DeliveryFaults left, DeliveryFaults right) =>
        new(left.Duplicates + right.Duplicates, left.OutOfOrder + right.OutOfOrder);

    public static DeliveryFaults operator -(DeliveryFaults left, DeliveryFaults right) =>
        new(left.Duplicates - right.Duplicates, left.OutOfOrder - right.OutOfOrder);
}
