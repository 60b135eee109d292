using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Reports;

/// <summary>Who may publish through a node: every member, and tools as far as the node allows.</summary>
internal sealed class ForwardPermissionTests
{
    [TestCase(false, false, null, true)]
    [TestCase(false, false, false, false)]
    [TestCase(false, true, null, false)]
    [TestCase(false, true, true, true)]
    [TestCase(true, true, null, true)]
    [TestCase(true, true, false, true)]
    public async Task Message_should_need_permission_unless_it_comes_from_a_member(
        bool isMember, bool hasCertificates, bool? answer, bool isPublished)
    {
        await using MemoryCluster cluster = new();
        Node asked = await cluster.StartAsync("asked", options =>
        {
            options.Security = hasCertificates ? ClusterSecurity.FromCertificates("a", "b", "c") : null;
            options.Authorize = answer is { } yes ? _ => yes : null;
        });
        Node caller = await cluster.StartAsync("caller", isMember ? null : options => options.Seeds.Clear());
        await asked.All.WaitForMembersAsync(isMember ? 2 : 1, cluster.Token);
        ForwardedMessage message = new(GroupName.All, "test.news", "1"u8.ToArray());

        Assert.That(
            async () => (await caller.CallAsync(asked.Address, ForwardMethods.Send, message)).Origin,
            isPublished ? Is.EqualTo(asked.Id) : Throws.TypeOf<CallFailedException>()
                .With.Property(nameof(CallFailedException.Error)).Property(nameof(CallError.Reason))
                .EqualTo(CallResult.Refused));
    }
}
