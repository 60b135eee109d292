namespace NodeGroups.StreamHost;

/// <summary>What a stream has carried, and what a delivery has cost.</summary>
/// <param name="Rate">The deliveries a second, from the first publication to the last delivery.</param>
/// <param name="Missing">The deliveries that never came.</param>
/// <param name="Payloads">The copies that were sent for a delivery.</param>
/// <param name="Repairs">Those of them that answered a request.</param>
/// <param name="Controls">The receipts, digests, requests and announcements for a delivery.</param>
/// <param name="Packets">The TCP packets with data for a delivery, in the whole network namespace. On loopback, that is
/// one for each write to a socket. Only Linux counts them; null elsewhere.</param>
internal sealed record StreamFigures(double Rate, long Missing, double Payloads, double Repairs, double Controls, double? Packets);
