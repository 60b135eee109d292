using NodeGroups.Values;

namespace NodeGroups.Tool.Tests;

/// <summary>A data folder that starts empty, and confirms every write unless it is given a problem.</summary>
internal sealed class FakeStore : IValueStore
{
    public string? Problem { get; set; }

    public int Unstored { get; set; }

    public StoredValues Read(GroupName group) => new([], 0, 0);

    public Task<bool> AppendAsync(
        GroupName group, IReadOnlyList<ValueEntry> entries, ulong forgotten, ValueLineage? lineage) =>
        Task.FromResult(Problem is null);

    public void Discard(GroupName group, ulong upTo) =>
        throw new InvalidOperationException("An empty store is never outdated.");

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
