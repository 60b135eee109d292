using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

/// <summary>The parts of a node's end share one grace.</summary>
internal sealed class ShutdownBudgetTests
{
    [TestCase(ShutdownStep.Values, 1.5)]
    [TestCase(ShutdownStep.Acks, 4)]
    [TestCase(ShutdownStep.Handlers, 2)]
    [TestCase(ShutdownStep.Services, 1)]
    [TestCase(ShutdownStep.Children, null)]
    [TestCase(ShutdownStep.Leaving, 5)]
    [TestCase(ShutdownStep.Transport, 6)]
    [TestCase(ShutdownStep.Receiver, 1)]
    public void Part_should_have_its_usual_time_when_there_is_no_grace(object part, double? seconds) =>
        Assert.That(
            new ShutdownBudget(null, hasChildren: true, new FakeTimeProvider())
                .TimeLeftFor((ShutdownStep)part)?.TotalSeconds,
            Is.EqualTo(seconds));

    [TestCase(false, new[] { 3, 0, 4, 0.5, 0, 0.5, 1, 0.5 })]
    [TestCase(true, new[] { 1, 0, 1, 0.5, 2.5, 0.5, 1, 1 })]
    public void Parts_that_all_take_their_whole_time_should_each_have_a_share_and_keep_within_the_grace(
        bool hasChildren, double[] seconds)
    {
        FakeTimeProvider time = new();
        DateTimeOffset start = time.GetUtcNow();
        ShutdownBudget budget = new(TimeSpan.FromSeconds(10), hasChildren, time);
        List<double> given = [];
        foreach (ShutdownStep part in Enum.GetValues<ShutdownStep>().Except([ShutdownStep.OwnedWork, ShutdownStep.Cache]))
        {
            TimeSpan left = budget.TimeLeftFor(part)!.Value;
            given.Add(Math.Round(left.TotalSeconds, 3));
            time.Advance(left);
        }

        Assert.That(given, Is.EqualTo(seconds));
        Assert.That(time.GetUtcNow() - start, Is.LessThanOrEqualTo(TimeSpan.FromSeconds(10)));
    }

    [Test]
    public void Part_should_have_no_time_when_the_grace_is_over()
    {
        FakeTimeProvider time = new();
        ShutdownBudget budget = new(TimeSpan.FromSeconds(10), hasChildren: false, time);
        time.Advance(TimeSpan.FromSeconds(11));
        Assert.That(Enum.GetValues<ShutdownStep>().Select(budget.TimeLeftFor), Is.All.EqualTo(TimeSpan.Zero));
    }

    [Test]
    public void Parts_without_a_fixed_share_should_get_half_of_what_is_left()
    {
        FakeTimeProvider time = new();
        ShutdownBudget budget = new(TimeSpan.FromSeconds(10), hasChildren: false, time);
        Assert.That(budget.TimeLeftFor(ShutdownStep.OwnedWork), Is.EqualTo(TimeSpan.FromSeconds(5)));

        time.Advance(TimeSpan.FromSeconds(2));
        budget.DivideRest(hasChildren: true);

        Assert.That(budget.TimeLeftFor(ShutdownStep.Cache), Is.EqualTo(TimeSpan.FromSeconds(4)));
        Assert.That(budget.TimeLeftFor(ShutdownStep.Acks), Is.EqualTo(TimeSpan.FromSeconds(0.8)));
    }

    [TestCase(true, 7)]
    [TestCase(false, 9.5)]
    public void Whole_end_should_be_bounded_when_there_is_no_grace(bool doMembersConfirm, double seconds)
    {
        FakeTimeProvider time = new();
        DateTimeOffset start = time.GetUtcNow();
        ShutdownBudget budget = new(null, hasChildren: false, time);
        foreach (ShutdownStep part in Enum.GetValues<ShutdownStep>().Where(part => part != ShutdownStep.Acks || !doMembersConfirm))
        {
            time.Advance(budget.TimeLeftFor(part) ?? TimeSpan.Zero);
        }

        Assert.That(time.GetUtcNow() - start, Is.EqualTo(TimeSpan.FromSeconds(seconds)));
    }
}
