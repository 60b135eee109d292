using Microsoft.Extensions.Time.Testing;
using NodeGroups.Caching;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>When a pull may omit the list of all writers, and that the requester then misses nothing.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ShortPullTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ManualInstance _reader;
    private readonly ManualInstance _responder;
    private readonly ManualInstance _writer;

    public ShortPullTests()
    {
        _reader = new ManualInstance(1, _clock);
        _responder = new ManualInstance(2, _clock, limit: 8 << 20);
        _writer = new ManualInstance(3, _clock, limit: 8 << 20);
        _reader.CatchUp(_writer, _responder, _responder);
        _responder.CatchUp(_writer);
        Assert.That(IsNextPullShort());
    }

    private Follower Follower => _responder.PeerOf(_reader).Follower;

    [Test]
    public void Short_pull_should_get_and_acknowledge_the_writes_of_the_responder()
    {
        _responder.Set(Key, "entry");

        _reader.Pull(_responder);
        Assert.That((_reader.Read(Key), _responder.IsConfirmed), Is.EqualTo(("entry", false)));

        Assert.That(IsNextPullShort());
        _reader.Pull(_responder);
        Assert.That(_responder.IsConfirmed);
    }

    [Test]
    public void Skipped_change_should_be_forwarded_once_when_the_lease_of_its_writer_has_expired()
    {
        SkipChange();
        _clock.Advance(CacheLimits.LeaseDuration / 2);
        _reader.CatchUp(_responder);
        Assert.That(_reader.Holds(Key), Is.False);

        _clock.Advance(CacheLimits.LeaseDuration / 2);

        Assert.That(_reader.Pull(_responder).Parts, Has.Count.EqualTo(1));
        Assert.That(IsNextPullShort(), Is.False);
        Assert.That(_reader.Pull(_responder).Parts, Is.Empty);
    }

    [Test]
    public void Skipped_change_should_not_count_for_pruning_or_for_a_hand_over()
    {
        TimeSpan since = _responder.Now;
        SkipChange();

        Assert.That(Follower.Cursor, Is.LessThan(_responder.Copy.Log.End));
        Assert.That(Follower.Has(_responder.Copy.Log.End, since), Is.False);
    }

    [Test]
    public void Hand_over_should_need_only_the_first_list()
    {
        TimeSpan since = _responder.Now;
        SkipChange();
        _reader.CatchUp(_writer);
        _responder.RequiresLists = true;

        _reader.CatchUp(_responder);

        Assert.That(Follower.Has(_responder.Copy.Log.End, since));
    }

    [Test]
    public void Backlog_should_not_repeat_what_the_reader_has_from_other_writers()
    {
        SkipChange();
        _reader.CatchUp(_writer);
        _responder.Set("large", new string('x', 100_000));

        Page first = _reader.Pull(_responder);

        Assert.That((first.IsComplete, first.Parts.Count), Is.EqualTo((false, 0)));
        Assert.That(_reader.Pull(_responder).Parts.Select(static part => part.Key), Is.EqualTo(["large"]));
    }

    [Test]
    public void List_should_be_repeated_if_its_response_is_ignored()
    {
        _reader.CatchUp(new ManualInstance(4, _clock));

        Assert.That(new[] { IsNextPullShort(), IsNextPullShort() }, Is.All.False);

        _reader.Pull(_responder);
        Assert.That(IsNextPullShort());
    }

    /// <summary>The previous release never permits a short pull.</summary>
    [Test]
    public void Responder_that_permits_no_short_pull_should_get_lists()
    {
        Page page = new([], Cursor: 0, IsComplete: true) { Known = [new WriterProgress(_responder.Copy.Self, 0)] };

        _reader.PeerOf(_responder).TryApplyPage(_reader.StartPull(_responder), page, _reader.Now);

        Assert.That(IsNextPullShort(), Is.False);
    }

    [TestCase(1023, 1, true)]
    [TestCase(1024, 1, false)]
    [TestCase(1, 500_000, true)]
    [TestCase(1, 530_000, false)]
    public void List_should_be_due_after_many_changes_or_a_sixteenth_of_the_limit(int count, int bytes, bool isShort)
    {
        for (int i = 0; i < count; i++)
        {
            _writer.Set($"{i}", new string('x', bytes));
        }

        _responder.CatchUp(_writer);
        _reader.Pull(_responder);

        Assert.That(IsNextPullShort(), Is.EqualTo(isShort));
    }

    [TestCase(29, true, true)]
    [TestCase(30, true, false)]
    [TestCase(30, false, true)]
    public void List_should_be_due_after_half_a_minute_with_a_change(int seconds, bool hasChange, bool isShort)
    {
        if (hasChange)
        {
            SkipChange();
        }

        for (int i = 0; i < seconds; i++)
        {
            _clock.Advance(Seconds(1));
            _reader.Pull(_writer);
            _reader.Pull(_responder);
        }

        Assert.That(IsNextPullShort(), Is.EqualTo(isShort));
    }

    private bool IsNextPullShort() => _reader.StartPull(_responder).Request.IsShort;

    /// <summary>Lets the reader's short pulls pass a change that only the writer and the responder have.</summary>
    private void SkipChange()
    {
        _writer.Set(Key, "entry");
        _responder.CatchUp(_writer);
        _reader.CatchUp(_responder);
        Assert.That((_reader.Holds(Key), IsNextPullShort()), Is.EqualTo((false, true)));
    }
}
