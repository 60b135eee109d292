namespace NodeGroups.Routing;

/// <summary>The kinds of <see cref="HolderMessage"/>. The numbers are part of the wire format.</summary>
internal enum HolderMessageKind : byte
{
    /// <summary>Requests a free key from its owner, or else the key's holder.</summary>
    Query = 0,

    /// <summary>Names the holder, which is the requester for a grant, or none if the owner cannot decide yet.</summary>
    Reply = 1,
    Release = 2,

    /// <summary>Requests a report for the sender's epoch.</summary>
    ReportRequest = 3,

    /// <summary>A page of the sender's keys that the receiver owns. It is also a <see cref="ReportRequest"/>.</summary>
    Report = 4,

    /// <summary>Another instance holds the key too, and has had it for less time.</summary>
    Lose = 5,

    /// <summary>Requests a <see cref="Found"/> from a key's holder, because its owner is late.</summary>
    Search = 6,

    /// <summary>Like <see cref="Search"/>, but only a holder with a hold or a kept key answers.</summary>
    HoldSearch = 7,
    Found = 8,

    /// <summary>What the sender knows about the keys of a member that has not reported.</summary>
    ProxyReport = 9,
}

[Flags]
internal enum ReporterTraits
{
    None = 0,
    AnswersSearches = 1,

    /// <summary>The sender has had an agreement, or a report from an instance with this trait.</summary>
    IsEstablished = 2,
}

/// <summary>A key in a report. An age needs no synchronized clocks.</summary>
internal readonly record struct ReportedKey(KeyHash Key, TimeSpan Age);

/// <summary>A message between the holders and the owners of keys. Each kind uses some of the fields.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="View">The <see cref="HolderView.Hash"/> of the sender.</param>
internal sealed record HolderMessage(HolderMessageKind Kind, ulong View)
{
    public KeyHash Key { get; init; }

    /// <summary>Gets the traits of a report's sender. They travel in the <see cref="Key"/>, which version 0.1.3024
    /// leaves empty in a report.</summary>
    public ReporterTraits Traits
    {
        get => (ReporterTraits)Key.Low;
        init => Key = new KeyHash(0, (ulong)value);
    }

    /// <summary>Gets the number of a query or a search, the sender's epoch in a report and its request, or the
    /// receiver's epoch in a proxy report.</summary>
    public long Number { get; init; }

    public NodeId Holder { get; init; }

    /// <summary>Gets the receiver's epoch for which a report was made.</summary>
    public long RequestedEpoch { get; init; }

    public int Page { get; init; }

    public bool IsLastPage { get; init; }

    public IReadOnlyList<ReportedKey> Keys { get; init; } = [];

    /// <summary>Gets the sender's view in a repeated <see cref="HolderMessageKind.ReportRequest"/>.</summary>
    public IReadOnlyList<NodeId> Members { get; init; } = [];

    public ProxyReport? Proxy { get; init; }

    public static HolderMessage Read(ReadOnlyMemory<byte> bytes)
    {
        using BinaryReader reader = HeadFormat.CreateReader(bytes.ToArray());
        HolderMessage message = new((HolderMessageKind)reader.ReadByte(), reader.ReadUInt64())
        {
            Key = ReadKey(reader),
            Number = reader.Read7BitEncodedInt64(),
        };
        return message.Kind switch
        {
            HolderMessageKind.Reply => message with { Holder = reader.ReadNodeId() },
            HolderMessageKind.ReportRequest => message with { Members = ReadRest(reader, reader.ReadNodeId) },
            HolderMessageKind.ProxyReport => message with { Proxy = ProxyReport.Read(reader) },
            HolderMessageKind.Report => message with
            {
                RequestedEpoch = reader.Read7BitEncodedInt64(),
                Page = reader.Read7BitEncodedInt(),
                IsLastPage = reader.ReadBoolean(),
                Keys = ReadRest(reader, () => new ReportedKey(ReadKey(reader), new TimeSpan(reader.ReadInt64()))),
            },
            _ => message,
        };
    }

    public ArraySegment<byte> Write()
    {
        using BinaryWriter writer = new(new MemoryStream());
        writer.Write((byte)Kind);
        writer.Write(View);
        Write(writer, Key);
        writer.Write7BitEncodedInt64(Number);
        if (Kind == HolderMessageKind.Reply)
        {
            writer.Write(Holder);
        }
        else if (Kind == HolderMessageKind.Report)
        {
            writer.Write7BitEncodedInt64(RequestedEpoch);
            writer.Write7BitEncodedInt(Page);
            writer.Write(IsLastPage);
            foreach (ReportedKey key in Keys)
            {
                Write(writer, key.Key);
                writer.Write(key.Age.Ticks);
            }
        }

        foreach (NodeId member in Members)
        {
            writer.Write(member);
        }

        Proxy?.Write(writer);
        return writer.GetWritten();
    }

    private static KeyHash ReadKey(BinaryReader reader) => new(reader.ReadUInt64(), reader.ReadUInt64());

    private static List<T> ReadRest<T>(BinaryReader reader, Func<T> read)
    {
        List<T> items = [];
        while (reader.BaseStream.Position < reader.BaseStream.Length)
        {
            items.Add(read());
        }

        return items;
    }

    private static void Write(BinaryWriter writer, KeyHash key)
    {
        writer.Write(key.High);
        writer.Write(key.Low);
    }
}
