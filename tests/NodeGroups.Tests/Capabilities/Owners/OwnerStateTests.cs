using NodeGroups.Owners;

namespace NodeGroups.Tests;

internal sealed class OwnerStateTests
{
    [Test]
    public void Answer_with_one_number_should_be_a_probation_alone() =>
        Assert.That(OwnerState.Read([30]), Is.EqualTo(new OwnerState(TimeSpan.FromSeconds(30))));

    [Test]
    public void Probation_should_be_written_first() => Assert.That(
        new OwnerState(TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(1.5)).Write(), Is.EqualTo((ulong[])[30, 1500]));

    [Test]
    public void Empty_answer_should_count_as_none() => Assert.That(OwnerState.Read([]), Is.Null);

    [Test]
    public void Times_should_be_limited_and_further_numbers_ignored() => Assert.That(
        OwnerState.Read([ulong.MaxValue, ulong.MaxValue, 7]),
        Is.EqualTo(new OwnerState(OwnerTimes.StableDuration, OwnerTimes.StableDuration)));
}
