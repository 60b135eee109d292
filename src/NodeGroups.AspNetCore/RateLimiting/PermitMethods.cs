using NodeGroups.Protocol;
using NodeGroups.Values;

namespace NodeGroups.RateLimiting;

/// <summary>The group, RPC methods and binary formats with which instances share rate limits.</summary>
internal static class PermitMethods
{
    /// <summary>A full call has up to 40 KiB, so that no request waits long behind it.</summary>
    public const int CountsPerCall = 1024;

    private const int CountBytes = 40;

    /// <summary>Gets the longest time that a request waits for another instance.</summary>
    public static TimeSpan TakeTimeout { get; } = TimeSpan.FromMilliseconds(250);

    public static GroupName Group { get; } = "nodegroups.rate-limits";

    public static RpcMethod<PermitRequest, PermitReply> Take { get; } = new("nodegroups.rate-limits.take", new RequestFormat(), new AnswerFormat());

    public static RpcMethod<PermitCount[], ReadOnlyMemory<byte>> Merge { get; } =
        new("nodegroups.rate-limits.merge", new CountsFormat(), BytesFormat.Instance);

    /// <summary>Gets the method by which a new member requests the counts that it owns. They arrive by
    /// <see cref="Merge"/> before the reply.</summary>
    public static RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Fetch { get; } = RpcMethod.CreateBytes("nodegroups.rate-limits.fetch");

    private static void WriteCount(ref WireWriter writer, PermitCount count)
    {
        writer.WriteWord(count.Key.High);
        writer.WriteWord(count.Key.Low);
        writer.WriteVarint((ulong)count.Key.Window.Ticks);
        writer.WriteVarint((ulong)count.Used);
        writer.WriteVarint((ulong)count.TimeLeft.Ticks);
    }

    private static bool TryReadCount(ref WireReader reader, out PermitCount count)
    {
        count = reader.TryReadWord(out ulong high) && reader.TryReadWord(out ulong low)
            && reader.TryReadVarint((ulong)PermitKey.LongestWindow.Ticks, out ulong window)
            && reader.TryReadVarint(int.MaxValue, out ulong used) && reader.TryReadVarint(window, out ulong left)
                ? new PermitCount(new PermitKey(high, low, new TimeSpan((long)window)), (int)used, new TimeSpan((long)left))
                : default;
        return count.Key.Window > TimeSpan.Zero;
    }

    private sealed class RequestFormat : BinaryFormat<PermitRequest>
    {
        protected override int SizeOfList(PermitRequest value) => CountBytes;

        protected override void Write(ref WireWriter writer, PermitRequest value)
        {
            WriteCount(ref writer, value.Known);
            writer.WriteVarint((ulong)value.Permits);
            writer.WriteVarint((ulong)value.Limit);
            writer.WriteBoolean(value.IsForwarded);
        }

        protected override PermitRequest? Read(ref WireReader reader) => TryReadCount(ref reader, out PermitCount known)
            && reader.TryReadVarint(int.MaxValue, out ulong permits) && reader.TryReadVarint(int.MaxValue, out ulong limit)
            && reader.TryReadBoolean(out bool isForwarded)
                ? new PermitRequest(known, (int)permits, (int)limit, isForwarded)
                : null;
    }

    private sealed class AnswerFormat : BinaryFormat<PermitReply>
    {
        protected override int SizeOfList(PermitReply value) => CountBytes;

        protected override void Write(ref WireWriter writer, PermitReply value)
        {
            writer.WriteBoolean(value.IsGranted);
            WriteCount(ref writer, value.Count);
        }

        protected override PermitReply? Read(ref WireReader reader) =>
            reader.TryReadBoolean(out bool isGranted) && TryReadCount(ref reader, out PermitCount count) ? new PermitReply(isGranted, count) : null;
    }

    private sealed class CountsFormat : BinaryFormat<PermitCount[]>
    {
        protected override int SizeOfList(PermitCount[] value) => value.Length * CountBytes;

        protected override void Write(ref WireWriter writer, PermitCount[] value)
        {
            writer.WriteVarint((ulong)value.Length);
            foreach (PermitCount count in value)
            {
                WriteCount(ref writer, count);
            }
        }

        protected override PermitCount[]? Read(ref WireReader reader) =>
            reader.TryReadList(CountsPerCall, 2 * sizeof(ulong), TryReadCount, out PermitCount[] counts) ? counts : null;
    }
}
