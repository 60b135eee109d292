using System.Buffers;
using System.Buffers.Binary;
using NodeGroups.Gossip;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Fuzzing;

/// <summary>Frames, and the description of large payloads that they carry.</summary>
internal static class FrameDecoders
{
    private static readonly MessageDecoder s_decoder = new();
    private static readonly byte[][] s_frames = [.. ReadGoldens(), .. LongMessages().Select(Encode)];

    public static IReadOnlyList<Decoder> All { get; } =
    [
        new("frame", s_frames, static frame => MessageCodec.Decode(frame, out _, out _) == DecodeError.None)
        {
            Factor = FactorOf,
            Seal = Seal,
        },
        new("cached-frame", s_frames, ReadCached)
        {
            Factor = FactorOf,
            Seal = Seal,
        },
        new("stream", [[.. s_frames.Take(4).SelectMany(frame => frame), 0, 0, 0, 0], .. s_frames], OpenStream),
        new("description", [.. Descriptions()], static bytes => LargeDescription.Read(bytes) is not null)
        {
            Seal = SealDescription,
        },
    ];

    public static byte[] Encode(ProtocolMessage message)
    {
        ArrayBufferWriter<byte> output = new();
        MessageCodec.Encode(new NodeId(1, 2), message, output);
        return output.WrittenSpan.ToArray();
    }

    private static IEnumerable<byte[]> ReadGoldens()
    {
        using Stream stream = typeof(FrameDecoders).Assembly.GetManifestResourceStream("Goldens.txt")!;
        using StreamReader reader = new(stream);
        while (reader.ReadLine() is { } line)
        {
            yield return Convert.FromHexString(line.AsSpan(line.IndexOf(' ', StringComparison.Ordinal) + 1));
        }
    }

    /// <summary>Messages with many small elements, which cost most memory for their bytes.</summary>
    private static IEnumerable<ProtocolMessage> LongMessages()
    {
        NodeId id = new(3, 4);
        GroupName[] groups = [.. Enumerable.Range(0, 200).Select(i => new GroupName($"g{i:d3}"))];
        yield return new MemberUpdates([.. Enumerable.Range(1, 100).Select(i => new Member(
            new NodeId(3, (ulong)i), $"n{i}", new NodeAddress($"n{i}", i), MemberStatus.Alive, 1, []))]);
        yield return new Sync(true, false, [.. Enumerable.Range(1, 4).Select(i => new Member(
            new NodeId(3, (ulong)i), "", new NodeAddress($"fe80::{i}", i), MemberStatus.Alive, 1, groups))]);
        yield return new JoinQueued();
        yield return new TableHash(1, 1000);
        yield return new ClusterSample([new NodeId(1, 2)], [new NodeAddress("seed", 7400)]);
        yield return new LostMembers([.. Enumerable.Range(1, ProtocolLimits.LostMembersPerMessage)
            .Select(i => new LostMember(new NodeAddress($"::{i}", i), default))]);
        yield return new GossipDigest("g", true, [.. Enumerable.Range(0, 100)
            .Select(i => new DigestEntry(id, 1, 1, new ulong[i % 3]))]);
        yield return new GossipPull("g", id, new ulong[ProtocolLimits.SequencesPerPull]);
        yield return new GossipAges("g", id, [.. Enumerable.Repeat(
            new RumorAge(1, default), ProtocolLimits.AgesPerMessage)]);
    }

    private static IEnumerable<byte[]> Descriptions()
    {
        yield return LargeDescription.Write(new byte[100], 50);
        yield return LargeDescription.Write(new byte[100_000], 1024);
    }

    /// <summary>A member record of 27 bytes becomes an object with three texts, and a group's name of two bytes a text
    /// of 24: see <see cref="MessageCodec"/>.</summary>
    private static int FactorOf(byte[] frame) => FrameHeader.IsMembership(frame) ? 16 : 4;

    private static void Seal(byte[] frame)
    {
        if (frame.Length >= FrameHeader.Size)
        {
            BinaryPrimitives.WriteInt32LittleEndian(frame, frame.Length);
            BinaryPrimitives.WriteUInt32LittleEndian(frame.AsSpan(4), Checksum.Compute(frame.AsSpan(8)));
        }
    }

    private static void SealDescription(byte[] bytes)
    {
        int end = bytes.Length - ChunkHash.Size;
        if (end >= 0)
        {
            ChunkHash.Compute(bytes.AsSpan(0, end), bytes.AsSpan(end));
        }
    }

    private static bool ReadCached(byte[] frame) => s_decoder.Decode(frame, out _, out _) == DecodeError.None;

    /// <summary>Splits the bytes of a connection into frames.</summary>
    private static Func<bool> OpenStream(byte[] bytes)
    {
        FrameReader reader = new(new InputStream(bytes), ProtocolLimits.DefaultFrameBytes, static () => 1);
        return () =>
        {
            using (reader)
            {
                FrameReadResult result;
                while ((result = Result.Of(reader.ReadAsync(CancellationToken.None))) == FrameReadResult.Frames)
                {
                    ReadOnlyMemory<byte> rest = reader.Frames;
                    while (!rest.IsEmpty)
                    {
                        InboundBatch.TakeFirst(ref rest);
                    }
                }

                return result is FrameReadResult.End or FrameReadResult.CloseMarker;
            }
        };
    }
}
