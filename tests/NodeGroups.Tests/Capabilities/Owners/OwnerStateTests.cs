using NodeGroups.Owners;

namespace NodeGroups.Tests;

internal sealed class OwnerStateTests
{
    [Test]
    public void Answer_with_one_number_should_show_no_failure() =>
        Assert.That(OwnerState.Read([30]), Is.EqualTo(new OwnerState(IsActive: true)));

    [Test]
    public void Active_owner_should_let_a_released_node_wait_for_an_hour() => Assert.That(
        new OwnerState(IsActive: true, TimeSpan.FromSeconds(1.5)).Write(), Is.EqualTo((ulong[])[3600, 1500]));

    [Test]
    public void Empty_answer_should_count_as_none() => Assert.That(OwnerState.Read([]), Is.Null);

    [Test]
    public void Times_should_be_limited_and_further_numbers_ignored() => Assert.That(
        OwnerState.Read([ulong.MaxValue, ulong.MaxValue, 7]),
        Is.EqualTo(new OwnerState(IsActive: true, OwnerTimes.StableDuration)));
}
