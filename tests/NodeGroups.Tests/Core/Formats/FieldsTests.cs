using NodeGroups.Processes;

namespace NodeGroups.Tests;

[NonParallelizable]
internal sealed class FieldsTests
{
    [TestCase("")]
    [TestCase(" ")]
    [TestCase("a=b %20 100%")]
    [TestCase("two\nlines\tand\r\0")]
    [TestCase("ü 漢 🙂")]
    public void A_text_should_come_back_as_it_was(string text)
    {
        string line = new Fields().Add("before", "1").Add("text", text).Add("after", "2").ToString();
        Fields read = Fields.Parse(line);
        Assert.Multiple(() =>
        {
            Assert.That(line.Split(' '), Has.Length.EqualTo(3));
            Assert.That(read.Get("text"), Is.EqualTo(text));
            Assert.That(read.Get("after"), Is.EqualTo("2"));
        });
    }

    [Test]
    public void Names_should_be_distinct_and_may_repeat()
    {
        Fields read = Fields.Parse(
            new Fields().Add("seed", "1").Add("seeds", "2").Add("none", null).Add("seed", "3").ToString());
        Assert.Multiple(() =>
        {
            Assert.That(read.All("seed"), Is.EqualTo(new[] { "1", "3" }));
            Assert.That(read.Find("see"), Is.Null);
            Assert.That(read.Find("none"), Is.Null);
            Assert.That(() => read.Get("none"), Throws.TypeOf<FormatException>());
        });
    }

    [Test]
    public void A_request_of_spaces_should_not_grow()
    {
        const int Size = 1024 * 1024;
        byte[] spaces = new byte[Size];
        Array.Fill(spaces, (byte)' ');
        Assert.That(ViewRequestFormat.Instance.TryRead(spaces, out _), Is.False);
        long before = GC.GetAllocatedBytesForCurrentThread();
        ViewRequestFormat.Instance.TryRead(spaces, out _);
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(3 * Size), "as text it has twice");
    }

    [TestCase("text=%")]
    [TestCase("text=%2")]
    [TestCase("text=%zz")]
    [TestCase("text=50%20%")]
    public void A_broken_escape_should_be_refused(string line) =>
        Assert.That(() => Fields.Parse(line).Find("text"), Throws.TypeOf<FormatException>());
}
