using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

internal sealed class PoolMinimumTests
{
    private int _threads = 2;

    [Test]
    public void PoolMinimum_should_be_given_back_but_for_what_is_still_needed()
    {
        PoolMinimum minimum = Create();
        minimum.Raise(10);
        Assert.That(_threads, Is.EqualTo(12));
        minimum.Lower(20);
        Assert.That(_threads, Is.EqualTo(12));
        minimum.Lower(3);
        Assert.That(_threads, Is.EqualTo(5));
        Assert.That(minimum.IsRaised, Is.True);
        minimum.Lower(0);
        Assert.That(_threads, Is.EqualTo(2));
        Assert.That(minimum.IsRaised, Is.False);
    }

    [Test]
    public void PoolMinimum_should_count_from_the_usual_number_however_often_it_is_raised()
    {
        PoolMinimum minimum = Create();
        minimum.Raise(10);
        minimum.Raise(30);
        minimum.Raise(20);
        Assert.That(_threads, Is.EqualTo(32));
        minimum.Raise(1_000_000);
        Assert.That(_threads, Is.EqualTo(PoolMinimum.Limit));
    }

    [Test]
    public void PoolMinimum_should_leave_what_the_application_sets()
    {
        PoolMinimum minimum = Create();
        minimum.Raise(10);
        _threads = 50;
        minimum.Lower(0);
        Assert.That(_threads, Is.EqualTo(50));
        minimum.Raise(10);
        Assert.That(_threads, Is.EqualTo(60));
        minimum.Lower(0);
        Assert.That(_threads, Is.EqualTo(50));
    }

    [Test]
    public void PoolMinimum_should_never_lower_what_is_higher_already()
    {
        _threads = 5_000;
        PoolMinimum minimum = Create();
        minimum.Raise(10);
        Assert.That(_threads, Is.EqualTo(5_000));
        Assert.That(minimum.IsRaised, Is.False);
    }

    [SetUp]
    public void SetUp() => _threads = 2;

    private PoolMinimum Create() => new(() => _threads, threads => _threads = threads);
}
