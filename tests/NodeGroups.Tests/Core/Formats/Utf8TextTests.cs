using System.Text;

namespace NodeGroups.Tests.Formats;

[NonParallelizable]
internal sealed class Utf8TextTests
{
    [TestCase("")]
    [TestCase("61C3BC")]
    [TestCase("61FF62")]
    [TestCase("C3")]
    [TestCase("F09F98")]
    [TestCase("EDA08061")]
    [TestCase("E28262E282")]
    public void Text_should_be_the_same_as_that_of_the_runtime(string hex)
    {
        byte[] bytes = Convert.FromHexString(hex);
        Assert.That(Utf8Text.Read(bytes), Is.EqualTo(Encoding.UTF8.GetString(bytes)));
    }

    [Test]
    public void Invalid_bytes_should_cost_no_more_than_their_text()
    {
        byte[] bytes = new byte[100_000];
        Array.Fill(bytes, (byte)0xFF);
        Assert.That(Utf8Text.Read(bytes), Is.EqualTo(new string('\ufffd', bytes.Length)));
        long before = GC.GetAllocatedBytesForCurrentThread();
        Utf8Text.Read(bytes);
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan((2 * bytes.Length) + 100));
    }
}
