using System.Text;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Formats;

/// <summary>The library's own JSON comes from other nodes: a part that is missing must not fail later, in the
/// application.</summary>
[NonParallelizable]
internal sealed class LibraryJsonTests
{
    [TestCase("""{"group":"g","version":1}""")]
    [TestCase("""{"group":"g","version":1,"members":null}""")]
    [TestCase("""{"group":"g","version":1,"members":[null]}""")]
    public void View_without_members_should_be_refused(string json) =>
        Assert.That(BuiltInMethods.PutGroup.ReplyFormat.TryRead(Encoding.UTF8.GetBytes(json), out _), Is.False);

    [TestCase("""{"group":"g","members":[],"options":{"strategy":null,"parameters":"","fanout":"log"}}""")]
    public void Request_with_a_missing_part_should_be_refused(string json) =>
        Assert.That(BuiltInMethods.PutGroup.RequestFormat.TryRead(Encoding.UTF8.GetBytes(json), out _), Is.False);

    [Test]
    public void Empty_entries_should_cost_nothing()
    {
        byte[] json = Encoding.UTF8.GetBytes(
            $$"""{"group":"g","known":[{{string.Join(',', Enumerable.Repeat("{}", 10_000))}}]}""");
        Assert.That(AllocatedBy(json), Is.LessThan(json.Length));
    }

    [Test]
    public void Bytes_that_are_no_text_should_cost_nothing()
    {
        byte[] bytes = new byte[100_000];
        Array.Fill(bytes, (byte)0xFF);
        bytes[0] = (byte)'t';
        Assert.That(AllocatedBy(bytes), Is.LessThan(bytes.Length));
    }

    private static long AllocatedBy(byte[] json)
    {
        Assert.That(LedgerMethods.Compare.RequestFormat.TryRead(json, out _), Is.False);
        long before = GC.GetAllocatedBytesForCurrentThread();
        LedgerMethods.Compare.RequestFormat.TryRead(json, out _);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
