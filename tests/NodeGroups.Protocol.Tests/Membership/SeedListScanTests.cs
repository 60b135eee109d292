using NodeGroups.Protocol.Membership;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

internal sealed class SeedListScanTests
{
    private static readonly NodeAddress s_first = NodeAddress.Loopback(2);
    private static readonly NodeAddress s_second = NodeAddress.Loopback(3);

    [TestCase(PeerSignal.Refused, ExpectedResult = true)]
    [TestCase(PeerSignal.Rejected, ExpectedResult = true)]
    [TestCase(PeerSignal.Self, ExpectedResult = true)]
    [TestCase(PeerSignal.Reset, ExpectedResult = false)]
    [TestCase(PeerSignal.Closed, ExpectedResult = false)]
    public bool Seed_node_should_count_as_gone_only_if_it_cannot_be_running(PeerSignal signal)
    {
        SeedListScan call = Start();

        call.OnSignal(s_first, PeerSignal.Refused);
        call.OnSignal(s_second, signal);

        return call.AreAllGone;
    }

    [Test]
    public void Attempt_should_fail_once_at_its_last_address()
    {
        SeedListScan call = Start();
        NodeAddress[] refusals = [s_first, s_second, s_second, NodeAddress.Loopback(9)];

        bool[] hasFailed = Array.ConvertAll(refusals, address => call.OnSignal(address, PeerSignal.Refused));

        Assert.That(hasFailed, Is.EqualTo([false, true, false, false]));
    }

    private static SeedListScan Start()
    {
        SeedListScan call = new(new SeedNodes(new LoneMachine(s_first, s_second).Machine.Settings));
        call.Take();
        return call;
    }
}
