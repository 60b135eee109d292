using NodeGroups.Protocol.Membership;

namespace NodeGroups.Protocol.Tests.Membership;

internal sealed class ProbeAlignmentTests
{
    [TestCase(0, 1003, 1000)]
    [TestCase(0, 1130, 1250)]
    [TestCase(70, 1003, 930)]
    [TestCase(5070, 1100, 1180)]
    [TestCase(null, 1003, 1003)]
    public void Probe_should_move_to_the_nearest_quarter_of_the_shared_clock(int? offset, int due, int expected)
    {
        ProbeAlignment beat =
            new(TimeSpan.FromSeconds(1), offset is { } shift ? TimeSpan.FromMilliseconds(shift) : null);

        Assert.That(beat.Nearest(At(due)), Is.EqualTo(At(expected)));
    }

    private static MonotonicTime At(int milliseconds) => MonotonicTime.Zero + TimeSpan.FromMilliseconds(milliseconds);
}
