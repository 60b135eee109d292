using NodeGroups.Values;

namespace NodeGroups.Campaign;

/// <summary>Writes shared values, and holds their rule: an instance has each key as its last write has left it. Only a
/// write that was not confirmed, by an instance that was then killed, may be lost.</summary>
internal sealed class ValueRule
{
    /// <summary>The time in which a write must arrive without a fault, also at a slow instance.</summary>
    private static readonly TimeSpan s_arrival = TimeSpan.FromSeconds(10);

    private readonly Shop _shop;
    private readonly List<Write>[] _writes;
    private int _next;

    public ValueRule(Shop shop)
    {
        _shop = shop;

        // More keys than instances can write at one moment. Of two such writes of a key, either may win.
        _writes = [.. Enumerable.Range(0, Math.Max(64, 3 * shop.Settings.Instances)).Select(static _ => new List<Write>())];
        shop.Ward.StoppedUnheard += OnKilled;
        shop.Ward.CopiesLost += OnCopiesLost;
    }

    public static ValueMap<long> Map { get; } = ValueMap.Create<long>("prices");

    /// <summary>Sets or removes the key that has rested longest, so that no two writes of a key compete.</summary>
    /// <param name="writer">The writer.</param>
    /// <param name="writeAsync">Writes a key, or removes it if the value is null.</param>
    public async Task WriteAsync(INode writer, Func<string, long?, ValueTask<WriteResult>> writeAsync)
    {
        int key = _next++ % _writes.Length;
        Referee referee = _shop.Referee;
        Write write = new(referee.Random.Next(3) == 0 ? null : referee.NextNumber(), writer.Id, writer.Name, _shop.Now)
        {
            MayLoseByClock = _shop.Ward is { HadWrongClocks: true, HadTrouble: true },
        };
        _writes[key].Add(write);
        WriteResult result = await writeAsync($"{key}", write.Value);

        // The member that has confirmed it may be cut off together with the writer.
        write.IsCopied = result.IsCopied && !_shop.Ward.IsCutOff(writer.Id);
    }

    public void OnKilled(NodeId writer)
    {
        foreach (Write write in _writes.SelectMany(static writes => writes).Where(write => write.Writer == writer))
        {
            write.MayBeLost = !write.IsCopied;
        }
    }

    /// <summary>Checks that a copy has the writes that have had their time, or later ones.</summary>
    public void Check(INode reader, Func<string, long?> read)
    {
        Ward ward = _shop.Ward;

        // A new instance may have copied either side of a cut. Those "agree within seconds after the partition has ended".
        if (ward.IsLate(reader.Id) || ward.IsCutOff(reader.Id) || ward.HasStartedNearCut(reader.Id, after: _shop.Now - s_arrival))
        {
            return;
        }

        foreach ((int key, List<Write> writes) in _writes.Index())
        {
            long? found = read($"{key}");
            int owed = writes.FindLastIndex(write =>
                write.Time < _shop.Now - s_arrival && !write.MayBeLost && !write.MayLoseByClock && !ward.IsLate(write.Writer));
            if (owed >= 0 && !writes.Skip(owed).Any(write => write.Value == found))
            {
                Write write = writes[owed];
                _shop.Referee.Report(write.Value is null
                    ? $"{reader.Name} has the value {key}, which {write.WriterName} removed at {write.Time}."
                    : $"{reader.Name} lacks the value {key}, which {write.WriterName} set at {write.Time}.");
            }
        }
    }

    private void OnCopiesLost(bool losesValues) => Array.ForEach(losesValues ? _writes : [], static writes => writes.Clear());

    private sealed record Write(long? Value, NodeId Writer, string WriterName, TimeSpan Time)
    {
        public required bool MayLoseByClock { get; init; }

        public bool IsCopied { get; set; }

        public bool MayBeLost { get; set; }
    }
}
