using NodeGroups.Protocol;

namespace NodeGroups.Tests.Owners;

/// <summary>Nodes of all versions must choose the same owner. Never change the expected values.</summary>
internal sealed class FindOwnerTests
{
    private static readonly string[] s_keys = [.. Enumerable.Range(0, 6000).Select(i => $"key-{i}")];

    [Test]
    public void Owners_should_be_those_of_every_version()
    {
        GroupView view = ViewOf(5);

        Assert.That(
            string.Concat(s_keys.Take(40).Select(key => view.FindOwner(key)!.Name)),
            Is.EqualTo("5414151114421213132531522241253422454153"));
    }

    [Test]
    public void Join_should_move_a_fair_share_of_keys_to_the_new_member_alone()
    {
        (GroupView before, GroupView after) = (ViewOf(5), ViewOf(6));

        string[] newOwners = [.. s_keys
            .Where(key => before.FindOwner(key)!.Id != after.FindOwner(key)!.Id)
            .Select(key => after.FindOwner(key)!.Name)];

        Assert.That(newOwners, Has.Length.InRange(900, 1100).And.All.EqualTo("6"));
    }

    [Test]
    public void Greater_id_should_win_at_the_same_address()
    {
        GroupView view = new("workers", 1, [MemberAt(1, host: 1), MemberAt(2, host: 1)]);

        Assert.That(view.FindOwner("key")!.Name, Is.EqualTo("2"));
    }

    [Test]
    public void Empty_view_should_have_no_owner() => Assert.That(ViewOf(0).FindOwner("key"), Is.Null);

    private static GroupView ViewOf(int members) =>
        new("workers", 1, [.. Enumerable.Range(1, members).Select(i => MemberAt(i, host: i))]);

    private static Member MemberAt(int id, int host) =>
        new(new NodeId(0, (ulong)id), $"{id}", new NodeAddress($"10.0.0.{host}", 7400), MemberStatus.Alive, 0, []);
}
