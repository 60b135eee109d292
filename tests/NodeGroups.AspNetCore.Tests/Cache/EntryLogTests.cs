using System.Runtime.CompilerServices;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Caching;

namespace NodeGroups.AspNetCore.Tests;

internal sealed class EntryLogTests
{
    [Test]
    public void Entry_for_which_the_table_has_no_memory_should_leave_no_trace_and_come_again()
    {
        FakeTimeProvider clock = new();
        (ManualInstance reader, ManualInstance writer) = (new(1, clock), new(2, clock));
        FailingKeys keys = new();
        TableOf(reader.Copy.Log) = new Dictionary<string, CacheEntry>(keys);
        writer.Set("first", "value");
        reader.CatchUp(writer);
        writer.Set("ticket", "value");
        CacheEntry sent = writer.Copy.Log.Find("ticket")!;

        // The log looks the key up before it adds it.
        keys.HashesLeft = 1;
        Assert.Throws<InsufficientMemoryException>(() => reader.Copy.Log.Merge(new CacheEntry
        {
            Key = sent.Key,
            Value = sent.Value,
            Version = sent.Version,
            Writer = sent.Writer,
            Number = sent.Number,
            ChangedAt = sent.ChangedAt,
        }));
        Assert.That(reader.Copy.Log.After(0).Select(static entry => entry.Key), Is.EqualTo(["first"]));

        reader.CatchUp(writer);
        Assert.That(reader.Read("ticket"), Is.EqualTo("value"));
        reader.Crawl(2 * ManualInstance.Limit);
        Assert.That(reader.Copy.Log.Bytes, Is.EqualTo(reader.Copy.Log.After(0).Sum(static entry => entry.Bytes)));
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_byKey")]
    private static extern ref Dictionary<string, CacheEntry> TableOf(EntryLog log);

    /// <summary>Fails once, as a table does that has to grow without memory.</summary>
    private sealed class FailingKeys : IEqualityComparer<string>
    {
        public int HashesLeft { get; set; } = int.MaxValue;

        public bool Equals(string? x, string? y) => x == y;

        public int GetHashCode(string obj) =>
            HashesLeft-- == 0 ? throw new InsufficientMemoryException() : obj.GetHashCode(StringComparison.Ordinal);
    }
}
