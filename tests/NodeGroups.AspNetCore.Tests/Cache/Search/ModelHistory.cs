using NodeGroups.Caching;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The writes of one key. A read must return the last write that had returned when it began, or a later one.</summary>
internal sealed class ModelHistory
{
    private readonly List<Write> _writes = [];
    private int _step;

    /// <summary>Gets the write that has begun last among those that have returned.</summary>
    public Write? Owed => _writes.FindLast(static write => write.End is not null);

    public int NextStep() => ++_step;

    public Write Add(bool isRemoval)
    {
        int start = NextStep();
        _writes.Add(new Write(this, start, isRemoval ? null : [(byte)start]));
        return _writes[^1];
    }

    /// <summary>Returns whether a value is that of a write which had not returned before the owed one began.</summary>
    public bool Explains(byte[]? value, Write owed) => _writes.Exists(write => !(write.End < owed.Start) && write.Value?[0] == value?[0]);

    internal sealed class Write(ModelHistory history, int start, byte[]? value) : IWriteWaiter
    {
        public int Start => start;

        public byte[]? Value => value;

        public int? End { get; private set; }

        public void Release(WriteResult result) => End = result == WriteResult.Acknowledged ? history.NextStep() : null;
    }
}
