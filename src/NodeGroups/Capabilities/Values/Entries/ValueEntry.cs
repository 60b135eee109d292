using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using NodeGroups.Protocol;

namespace NodeGroups.Values;

/// <summary>One write of a shared value: the value itself, or a tombstone that records its removal. The last writer
/// wins. Immutable.</summary>
internal sealed class ValueEntry
{
    /// <summary>The number of stamps per millisecond of wall-clock time.</summary>
    public const ulong StampsPerMillisecond = 65_536;

    /// <summary>The fields that this version writes for an entry in a data folder.</summary>
    private static readonly string[] s_knownFields = ["group", "map", "key", "stamp", "writer", "value"];

    /// <param name="key">The map and key.</param>
    /// <param name="stamp">The timestamp that orders the writes of the key.</param>
    /// <param name="writer">The node that claims the write.</param>
    /// <param name="value">The value's JSON; null for a tombstone.</param>
    /// <param name="unknownFields">See <see cref="UnknownFields"/>; null for none.</param>
    public ValueEntry(EntryKey key, ulong stamp, NodeId writer, byte[]? value, byte[]? unknownFields = null)
    {
        (Key, Stamp, Writer, Value, UnknownFields) = (key, stamp, writer, value, unknownFields ?? []);
        Size = Encoding.UTF8.GetByteCount(key.Key) + (value?.Length ?? 0);
        ulong content = value is null ? 0 : (1UL << 32) | Checksum.Compute(value);
        foreach (ulong part in (ReadOnlySpan<ulong>)
            [key.Hash, stamp, writer.High, writer.Low, content, Checksum.Compute(UnknownFields)])
        {
            Hash = DeterministicRandom.Mix(Hash ^ part);
        }
    }

    public EntryKey Key { get; }

    public ulong Stamp { get; }

    public NodeId Writer { get; }

    /// <summary>Gets the value's JSON as it was written; null for a tombstone.</summary>
    public byte[]? Value { get; }

    /// <summary>Gets the fields that later versions have added, as a JSON object; empty for none. Members forward and
    /// store them unchanged.</summary>
    public byte[] UnknownFields { get; }

    public bool IsTombstone => Value is null;

    /// <summary>Gets the size of the key and value, which counts toward <see cref="ValueLimits.Bytes"/>.</summary>
    public int Size { get; }

    /// <summary>Gets a hash of all parts that is the same in every process and version.</summary>
    public ulong Hash { get; }

    /// <summary>Gets the stamp as a time. It is the writer's clock time, unless an earlier stamp was ahead of that
    /// clock.</summary>
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds(
        Math.Min((long)(Stamp / StampsPerMillisecond), DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    /// <summary>Gets or sets the cached result of deserializing <see cref="Value"/>.</summary>
    public object? Parsed
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Gets whether an entry from another member or a file is well-formed. The value need not be JSON, because
    /// readers skip values that they cannot read.</summary>
    public bool IsValid => Key.IsValid && Stamp > 0
        && (Value is null || (Value.Length <= ValueLimits.ValueBytes && Utf8.IsValid(Value)))
        && (UnknownFields.Length == 0 || AreValidUnknownFields(UnknownFields));

    /// <summary>Returns whether this entry supersedes another entry of the same key. All members decide alike,
    /// regardless of the order of arrival.</summary>
    public bool Beats(ValueEntry other) =>
        Stamp != other.Stamp ? Stamp > other.Stamp
        : Writer != other.Writer ? Writer > other.Writer
        : IsTombstone != other.IsTombstone ? other.IsTombstone
        : Value.AsSpan().SequenceCompareTo(other.Value) is not 0 and int order ? order > 0
        : UnknownFields.AsSpan().SequenceCompareTo(other.UnknownFields) > 0;

    private static bool AreValidUnknownFields(byte[] json)
    {
        if (json.Length > ValueLimits.UnknownFieldsBytes || json is not [(byte)'{', .., (byte)'}']
            || json.AsSpan().Contains((byte)'\n') || !Utf8.IsValid(json))
        {
            return false;
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            JsonElement fields = document.RootElement;
            return fields.GetPropertyCount() > 0 && !s_knownFields.Any(name => fields.TryGetProperty(name, out _));
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return false;
        }
    }
}
