namespace NodeGroups.Campaign;

/// <summary>A write of a shared value, with the writes that it has to beat.</summary>
/// <param name="Number">Its number, which is also the value that it sets.</param>
/// <param name="Key">The key.</param>
/// <param name="IsRemoval">Whether it removes the value.</param>
/// <param name="Beaten">The writes of the key that its node had seen, and those that these had to beat.</param>
internal sealed record Write(long Number, string Key, bool IsRemoval, HashSet<long> Beaten)
{
    /// <summary>Gets or sets whether a promise keeps the write from being lost.</summary>
    public Func<bool> MustSurvive { get; set; } = static () => false;

    public override string ToString() => IsRemoval ? $"the removal {Number} of {Key}" : $"{Key} = {Number}";
}

/// <summary>All writes of a run. It knows their order only as far as their nodes have seen each other's.</summary>
internal sealed class WriteHistory
{
    private readonly List<Write> _writes = [];

    public Write this[long number] => _writes[(int)number];

    public Write Add(string key, bool isRemoval, IEnumerable<Write> seen)
    {
        HashSet<long> beaten = [.. seen.SelectMany(static one => one.Beaten.Append(one.Number))];
        _writes.Add(new Write(_writes.Count, key, isRemoval, beaten));
        return _writes[^1];
    }

    /// <summary>Returns a write that must survive, but has lost against an older one; null if there is none.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">Its value on which all members agree; null for none.</param>
    public Write? FindLost(string key, long? value)
    {
        List<Write> writes = _writes.FindAll(write => write.Key == key);
        return writes.Find(write => write.MustSurvive() && (value is { } number
            ? write.Beaten.Contains(number)
            : !writes.Exists(other => other.IsRemoval && !write.Beaten.Contains(other.Number))));
    }
}
