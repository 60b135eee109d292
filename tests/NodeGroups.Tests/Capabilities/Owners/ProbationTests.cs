using Microsoft.Extensions.Time.Testing;
using NodeGroups.Owners;

namespace NodeGroups.Tests;

internal sealed class ProbationTests
{
    [Test]
    public void Node_that_cannot_have_started_the_work_should_let_no_other_wait() =>
        Assert.That(new Probation(new FakeTimeProvider()).Length, Is.EqualTo(TimeSpan.Zero));

    [TestCase(70, ExpectedResult = 200)]
    [TestCase(3000, ExpectedResult = 3600)]
    [TestCase(3600, ExpectedResult = 30)]
    public double Probation_should_outlast_an_owner_that_did_not_stay(int secondsAway)
    {
        FakeTimeProvider time = new();
        Probation probation = new(time);

        probation.OnDisplaced();
        time.Advance(TimeSpan.FromSeconds(secondsAway));
        probation.OnOwning();

        return probation.Length.TotalSeconds;
    }
}
