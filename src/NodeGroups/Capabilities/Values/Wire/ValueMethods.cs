using NodeGroups.Protocol;

namespace NodeGroups.Values;

/// <summary>The RPC methods by which members exchange shared values, and their binary formats.</summary>
internal static class ValueMethods
{
    /// <summary>Gets the method that sends entries, either by a direct call or by gossip.</summary>
    public static RpcMethod<MergeRequest, MergeReply> Merge { get; } =
        new("nodegroups.values.merge", new MergeRequestFormat(), new MergeReplyFormat());

    public static RpcMethod<CompareRequest, CompareReply> Compare { get; } =
        new("nodegroups.values.compare", new CompareRequestFormat(), new CompareReplyFormat());

    public static RpcMethod<GetRequest, GetReply> Get { get; } =
        new("nodegroups.values.get", new GetRequestFormat(), new GetReplyFormat());

    private sealed class MergeRequestFormat : BinaryFormat<MergeRequest>
    {
        protected override int SizeOfList(MergeRequest value) => value.Entries.Sum(EntryWire.SizeOf);

        protected override void Write(ref WireWriter writer, MergeRequest value)
        {
            writer.WriteGroup(value.Group);
            EntryWire.Write(ref writer, value.Entries);
            if (value.IsForAll || value.Lineage is not null)
            {
                writer.WriteBoolean(value.IsForAll);
                EntryWire.WriteLineage(ref writer, value.Lineage);
            }
        }

        protected override MergeRequest? Read(ref WireReader reader) =>
            reader.TryReadName(optional: false, out GroupName group)
            && EntryWire.TryRead(ref reader, out ValueEntry[] entries)
                ? new MergeRequest(
                    group,
                    entries,
                    reader.TryReadBoolean(out bool isForAll) && isForAll,
                    EntryWire.ReadLineage(ref reader))
                : null;
    }

    private sealed class MergeReplyFormat : BinaryFormat<MergeReply>
    {
        protected override int SizeOfList(MergeReply value) => 0;

        protected override void Write(ref WireWriter writer, MergeReply value)
        {
            writer.WriteBoolean(value.IsKept);
            writer.WriteBoolean(value.IsStored);
            writer.WriteBoolean(value.HasChanged);
        }

        protected override MergeReply? Read(ref WireReader reader) =>
            reader.TryReadBoolean(out bool isKept) && reader.TryReadBoolean(out bool isStored)
            && reader.TryReadBoolean(out bool hasChanged)
                ? new MergeReply(isKept, isStored, hasChanged)
                : null;
    }

    private sealed class CompareRequestFormat : BinaryFormat<CompareRequest>
    {
        protected override int SizeOfList(CompareRequest value) => EntryWire.SizeOf(value.PrunedLineage);

        protected override void Write(ref WireWriter writer, CompareRequest value)
        {
            writer.WriteGroup(value.Group);
            writer.WriteByte((byte)value.Purpose);
            writer.WriteWord(value.PrunedStamp);
            writer.WriteWords(value.Sums);
            writer.WriteBoolean(value.After is not null);
            if (value.After is { } after)
            {
                EntryWire.Write(ref writer, after);
            }

            writer.WriteWord(value.LineageHash);
            EntryWire.WriteLineage(ref writer, value.PrunedLineage);
        }

        protected override CompareRequest? Read(ref WireReader reader)
        {
            EntryKey after = default;
            return reader.TryReadName(optional: false, out GroupName group)
                && reader.TryReadByte(out byte purpose) && purpose <= (byte)ComparisonPurpose.HandOver
                && reader.TryReadWord(out ulong forgotten)
                && reader.TryReadWords(EntryKey.Buckets, out ulong[] sums) && sums.Length is 0 or EntryKey.Buckets
                && reader.TryReadBoolean(out bool hasAfter) && (!hasAfter || EntryWire.TryRead(ref reader, out after))
                    ? new CompareRequest(group, (ComparisonPurpose)purpose, forgotten, sums, hasAfter ? after : null)
                    {
                        LineageHash = reader.TryReadWord(out ulong hash) ? hash : 0,
                        PrunedLineage = EntryWire.ReadLineage(ref reader),
                    }
                    : null;
        }
    }

    private sealed class CompareReplyFormat : BinaryFormat<CompareReply>
    {
        protected override int SizeOfList(CompareReply value) =>
            value.Summaries.Sum(static summary => EntryWire.SizeOf(summary.Key));

        protected override void Write(ref WireWriter writer, CompareReply value)
        {
            writer.WriteByte((byte)value.Answer);
            writer.WriteWord(value.NewestStored);
            writer.WriteWord(value.PrunedStamp);
            writer.WriteWord(value.Buckets);
            writer.WriteBoolean(value.HasMore);
            writer.WriteVarint((ulong)value.Summaries.Count);
            foreach (EntrySummary summary in value.Summaries)
            {
                EntryWire.Write(ref writer, summary.Key);
                writer.WriteWord(summary.Stamp);
                writer.WriteId(summary.Writer);
                writer.WriteWord(summary.Hash);
            }

            EntryWire.WriteLineage(ref writer, value.Lineage);
        }

        protected override CompareReply? Read(ref WireReader reader) =>
            reader.TryReadByte(out byte answer) && answer <= (byte)ComparisonAnswer.Busy
            && reader.TryReadWord(out ulong newest) && reader.TryReadWord(out ulong forgotten)
            && reader.TryReadWord(out ulong buckets) && reader.TryReadBoolean(out bool hasMore)
            && reader.TryReadList(int.MaxValue, elementBytes: 35, TryReadSummary, out EntrySummary[] summaries)
                ? new CompareReply((ComparisonAnswer)answer, newest, forgotten, buckets, summaries, hasMore)
                {
                    Lineage = EntryWire.ReadLineage(ref reader),
                }
                : null;

        private static bool TryReadSummary(ref WireReader reader, out EntrySummary summary)
        {
            summary = null!;
            if (!EntryWire.TryRead(ref reader, out EntryKey key) || !reader.TryReadWord(out ulong stamp)
                || !reader.TryReadId(out NodeId writer) || !reader.TryReadWord(out ulong hash))
            {
                return false;
            }

            summary = new EntrySummary(key, stamp, writer, hash);
            return true;
        }
    }

    private sealed class GetRequestFormat : BinaryFormat<GetRequest>
    {
        protected override int SizeOfList(GetRequest value) => value.Keys.Sum(EntryWire.SizeOf);

        protected override void Write(ref WireWriter writer, GetRequest value)
        {
            writer.WriteGroup(value.Group);
            writer.WriteVarint((ulong)value.Keys.Count);
            foreach (EntryKey key in value.Keys)
            {
                EntryWire.Write(ref writer, key);
            }
        }

        protected override GetRequest? Read(ref WireReader reader) =>
            reader.TryReadName(optional: false, out GroupName group)
            && reader.TryReadList(ValueLimits.Values, elementBytes: 3, EntryWire.TryRead, out EntryKey[] keys)
                ? new GetRequest(group, keys)
                : null;
    }

    private sealed class GetReplyFormat : BinaryFormat<GetReply>
    {
        protected override int SizeOfList(GetReply value) => value.Entries.Sum(EntryWire.SizeOf);

        protected override void Write(ref WireWriter writer, GetReply value)
        {
            writer.WriteVarint((ulong)value.Answered);
            EntryWire.Write(ref writer, value.Entries);
        }

        protected override GetReply? Read(ref WireReader reader) =>
            reader.TryReadVarint(int.MaxValue, out ulong answered)
            && EntryWire.TryRead(ref reader, out ValueEntry[] entries)
                ? new GetReply(entries, (int)answered)
                : null;
    }
}
