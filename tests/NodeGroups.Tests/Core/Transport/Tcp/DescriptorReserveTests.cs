using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class DescriptorReserveTests
{
    [TestCase(128, 112)]
    [TestCase(256, 224)]
    [TestCase(1024, 960)]
    [TestCase(1_048_576, 1_048_512)]
    [TestCase(int.MaxValue, int.MaxValue - 64)]
    public void Reserve_should_be_an_eighth_of_all_descriptors_and_at_most_64(int limit, int first) =>
        Assert.That(DescriptorReserve.FirstOf(limit), Is.EqualTo((nint)first));

    [TestCase(0)]
    [TestCase(-1)]
    public void Reserve_should_not_be_where_no_limit_is_known(int limit) =>
        Assert.That(DescriptorReserve.FirstOf(limit), Is.EqualTo(nint.MaxValue));
}
