using NodeGroups.Protocol;

namespace NodeGroups.Tests.Wire;

public sealed class ChecksumTests
{
    [TestCase("", 0u)]
    [TestCase("123456789", 0xE3069283u, Description = "the check value of CRC-32C")]
    [TestCase("The quick brown fox jumps over the lazy dog", 0x22620404u)]
    public void Checksum_should_be_that_of_the_published_examples(string text, uint expected) =>
        Assert.That(Checksum.Compute(System.Text.Encoding.ASCII.GetBytes(text)), Is.EqualTo(expected));

    [Test]
    public void Checksum_should_be_that_of_one_byte_after_the_other([Values(6143, 6144, 6145, 70_001)] int length)
    {
        byte[] bytes = Noise(length);

        Assert.That(
            Checksum.Compute(bytes), Is.EqualTo(~bytes.Aggregate(uint.MaxValue, System.Numerics.BitOperations.Crc32C)));
    }

    [Test]
    public void Readdressed_frame_should_be_valid([Values(10, 4096, 65_535, 1_000_003)] int length)
    {
        byte[] frame = Frames.Encode(new CallReply(1, CallResult.Replied, "", Noise(length)));

        MessageCodec.Readdress(frame, new NodeId(77, 78));

        Assert.That(MessageCodec.Decode(frame, out NodeId to, out _), Is.EqualTo(DecodeError.None));
        Assert.That(to, Is.EqualTo(new NodeId(77, 78)));
    }

    private static byte[] Noise(int length) =>
        [.. Enumerable.Range(1, length).Select(static i => (byte)DeterministicRandom.Mix((ulong)i))];
}
