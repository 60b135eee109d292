using NodeGroups.Routing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The proxy reports that an instance sends at its shutdown.</summary>
internal sealed class ProxySenderTests
{
    /// <remarks>Other instances may still count that member, or still lack its report.</remarks>
    [Test]
    public void Last_reports_should_cover_a_slow_member_that_has_since_died_or_reported([Values] bool isDead)
    {
        (Member self, Member other, Member slow) = (CreateMember(1), CreateMember(2), CreateMember(3));
        KeyDirectory directory = new(self.Id);
        List<(NodeId Receiver, NodeId Subject)> sent = [];
        ProxySender sender =
            new(self.Id, directory, [], (receiver, message) => sent.Add((receiver.Id, message.Proxy!.Subject)));
        directory.StartEpoch(new HolderView([self, other, slow]), trustsPast: true, TimeSpan.Zero);
        HolderMessage report = new(HolderMessageKind.Report, directory.View.Hash) { IsLastPage = true };
        directory.AddPage(self.Id, report, TimeSpan.Zero);
        directory.AddPage(other.Id, report, TimeSpan.Zero);
        sender.Send(isLast: false);
        if (isDead)
        {
            directory.StartEpoch(new HolderView([self, other]), trustsPast: true, TimeSpan.Zero);
        }
        else
        {
            directory.AddPage(slow.Id, report, TimeSpan.Zero);
        }

        sent.Clear();
        sender.Send(isLast: true);

        Assert.That(sent, Does.Contain((other.Id, slow.Id)));
    }

    private static Member CreateMember(ulong number) =>
        new(new NodeId(1, number), "web", new NodeAddress("web", (int)number), MemberStatus.Alive, 0, []);
}
