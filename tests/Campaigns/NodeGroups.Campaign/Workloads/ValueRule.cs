using NodeGroups.Values;

namespace NodeGroups.Campaign;

/// <summary>Writes shared values, and holds their rule: an instance has each key as its last write has left it. Only a
/// write that was not confirmed, by an instance that was then killed, may be lost.</summary>
/// <param name="referee">The referee.</param>
/// <param name="keys">More keys than instances can write at one moment. Of two such writes of a key, either may
/// win.</param>
internal sealed class ValueRule(Referee referee, int keys)
{
    private readonly List<Write>[] _writes = [.. Enumerable.Range(0, keys).Select(static _ => new List<Write>())];
    private int _next;

    public static ValueMap<long> Map { get; } = ValueMap.Create<long>("prices");

    /// <summary>Sets or removes the key that has rested longest, so that no two writes of a key compete.</summary>
    public async Task WriteAsync(INode writer, ISharedValues<long> values)
    {
        int key = _next++ % _writes.Length;
        Write write = new(
            referee.Random.Next(3) == 0 ? null : referee.NextNumber(), writer.Id, writer.Name, referee.Cluster.Elapsed);
        _writes[key].Add(write);
        WriteResult result = write.Value is { } value
            ? await values.SetAsync($"{key}", value)
            : await values.RemoveAsync($"{key}");
        write.IsCopied = result.IsCopied;
    }

    public void OnKilled(NodeId writer)
    {
        foreach (Write write in _writes.SelectMany(static writes => writes).Where(write => write.Writer == writer))
        {
            write.MayBeLost = !write.IsCopied;
        }
    }

    public void OnLastCopyDropped() => Array.ForEach(_writes, static writes => writes.Clear());

    /// <summary>Checks that a copy has the writes from before a time, or later ones. Those of a late writer may
    /// still be on their way.</summary>
    public void Check(string reader, ISharedValues<long> values, TimeSpan writtenBefore, Func<NodeId, bool> isLate)
    {
        foreach ((int key, List<Write> writes) in _writes.Index())
        {
            long? found = values.TryGetValue($"{key}", out long value) ? value : null;
            int owed = writes.FindLastIndex(write => write.Time < writtenBefore && !write.MayBeLost && !isLate(write.Writer));
            if (owed >= 0 && !writes.Skip(owed).Any(write => write.Value == found))
            {
                Write write = writes[owed];
                referee.Report(write.Value is null
                    ? $"{reader} has the value {key}, which {write.WriterName} removed at {write.Time}."
                    : $"{reader} lacks the value {key}, which {write.WriterName} set at {write.Time}.");
            }
        }
    }

    private sealed record Write(long? Value, NodeId Writer, string WriterName, TimeSpan Time)
    {
        public bool IsCopied { get; set; }

        public bool MayBeLost { get; set; }
    }
}
