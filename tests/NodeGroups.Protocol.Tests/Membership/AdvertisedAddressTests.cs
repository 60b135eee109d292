using NodeGroups.Protocol;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Tests.Membership;

/// <summary>An address under another name that proves to be the node's own.</summary>
internal sealed class AdvertisedAddressTests
{
    private static readonly NodeAddress OtherName = new("localhost", 7400);

    [Test]
    public void Call_should_end_at_once_when_its_address_leads_back_to_the_caller()
    {
        LoneMachine node = new();
        Peer there = new(NodeId.None, OtherName);
        node.Call(7, there, TimeSpan.FromSeconds(3));
        node.Execute(new ReportPeerSignal(there, PeerSignal.Self));
        Assert.That(node.Effects.Completed.Single().Result, Is.EqualTo(CallResult.Unreachable));
    }
}
