using NodeGroups.Protocol.Membership;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Groups;

internal sealed class MemberFlagsTests
{
    private static readonly GroupName s_mail = "mail";
    private static readonly GroupName[] s_unflagged = [s_mail];
    private static readonly GroupName[] s_idle = [s_mail, MemberFlags.ListsJobs];
    private static readonly GroupName[] s_worker = [.. s_idle, MemberFlags.JobsIn(s_mail)];
    private static readonly GroupName[] s_starting = [.. s_idle, MemberFlags.Starting];

    [Test]
    public void Flags_should_keep_their_names_on_the_wire() => Assert.That(
        new[] { MemberFlags.Starting, MemberFlags.Stopping, MemberFlags.ListsJobs, MemberFlags.JobsIn(s_mail) }
            .Select(flag => flag.Value),
        Is.EqualTo(
        [
            "nodegroups.flag.starting", "nodegroups.flag.stopping", "nodegroups.flag.jobs",
            "nodegroups.flag.jobs.26ba7a3e225a4702",
        ]));

    [Test]
    public void Owners_should_be_the_workers_or_else_the_started_members_or_else_all()
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That(FindOwners(s_idle, s_worker, s_starting), Is.EqualTo([1]));
            Assert.That(FindOwners(s_idle, s_idle, s_starting), Is.EqualTo([0, 1]));
            Assert.That(FindOwners(s_starting, s_starting), Is.EqualTo([0, 1]));
        }
    }

    [Test]
    public void All_members_should_own_keys_while_one_has_no_flags() =>
        Assert.That(FindOwners(s_idle, s_worker, s_starting, s_unflagged), Is.EqualTo([0, 1, 2, 3]));

    [Test]
    public void Record_should_hide_its_flags_and_keep_them_in_copies()
    {
        Member member = LoneMachine.Record(1, groups: [.. s_worker, "nodegroups.flag.later", "orders"]);
        Member copy = member.With(MemberStatus.Suspect).With(new Dictionary<string, string>());

        using (Assert.EnterMultipleScope())
        {
            Assert.That(copy.Groups, Is.EqualTo(new GroupName[] { s_mail, "orders" }));
            Assert.That(copy.GroupsAndFlags, Is.EqualTo(member.GroupsAndFlags));
        }
    }

    [Test]
    public void Record_should_omit_its_flags_if_they_exceed_the_limit()
    {
        OwnFlags flags = new(new LoneMachine().Machine.Settings with { ListsJobs = true, IsStarting = true });
        GroupName[] groups =
            [.. Enumerable.Range(0, ProtocolLimits.GroupsPerMember - 1).Select(i => new GroupName($"g{i:d4}"))];

        using (Assert.EnterMultipleScope())
        {
            Assert.That(flags.AddTo(groups), Is.EqualTo(groups));
            Assert.That(flags.AddTo(groups[1..]), Has.Count.EqualTo(ProtocolLimits.GroupsPerMember).And.Ordered);
        }
    }

    private static int[] FindOwners(params GroupName[][] records)
    {
        GroupView view = new(s_mail, 1, [.. records.Select((names, i) => LoneMachine.Record(i + 1, groups: names))]);
        return [.. view.Owners.Members.Select(owner => view.IndexOf(owner.Id))];
    }
}
