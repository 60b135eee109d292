namespace NodeGroups.Protocol;

/// <summary>Encodes and decodes the body of a <see cref="ClusterSample"/> message.</summary>
internal static class ClusterSampleFormat
{
    private const int Limit = ProtocolLimits.EntriesPerSample;

    /// <summary>The size of the shortest address: a host of one letter with its length, and a port.</summary>
    private const int AddressBytes = 2 + 2;

    /// <summary>Gets a size that the body does not exceed.</summary>
    public static long Bound(ClusterSample sample) =>
        8L + (NodeId.SizeInBytes * sample.Members.Count) + sample.Seeds.Sum(static seed => 8L + seed.Host.Length);

    public static void Write(ref WireWriter writer, ClusterSample sample)
    {
        WireLimits.Require(sample.Members.Count <= Limit && sample.Seeds.Count <= Limit);
        writer.WriteVarint((ulong)sample.Members.Count);
        foreach (NodeId member in sample.Members)
        {
            WireLimits.Require(!member.IsNone);
            writer.WriteId(member);
        }

        writer.WriteVarint((ulong)sample.Seeds.Count);
        foreach (NodeAddress seed in sample.Seeds)
        {
            WireLimits.Require(!seed.IsNone);
            writer.WriteAscii(seed.Host);
            writer.WritePort(seed.Port);
        }
    }

    /// <summary>Reads a body; null if it is not valid.</summary>
    public static ClusterSample? Read(ref WireReader reader) =>
        reader.TryReadList(Limit, NodeId.SizeInBytes, TryReadMember, out NodeId[] members)
        && reader.TryReadList(Limit, AddressBytes, TryReadSeed, out NodeAddress[] seeds)
            ? new ClusterSample(members, seeds)
            : null;

    private static bool TryReadMember(ref WireReader reader, out NodeId member) => reader.TryReadNode(out member);

    private static bool TryReadSeed(ref WireReader reader, out NodeAddress seed) => reader.TryReadAddress(out seed);
}
