using NodeGroups.Protocol.Membership;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

/// <summary>Node 1 probes the members 2 to 4, which answer after the times that the test sets.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class SlowMembersTests
{
    private const int StepMilliseconds = 10;

    private static readonly ProcessLag s_slow = new(TimeSpan.FromMilliseconds(50), Duration: TimeSpan.FromSeconds(3));

    private readonly LoneMachine _node = new();
    private readonly Dictionary<ulong, int> _milliseconds = new() { [2] = 0, [3] = 0, [4] = 0 };
    private readonly List<(MonotonicTime At, Peer From, Ack Ack)> _answers = [];
    private TimeSpan _elapsed;

    private IEnumerable<int> Slow => _node.Machine.Slow.Current.Select(static id => (int)id.Low);

    [SetUp]
    public void Join()
    {
        foreach (ulong member in _milliseconds.Keys)
        {
            _node.HearItself(LoneMachine.Record((int)member));
        }
    }

    [Test]
    public void Member_should_be_slow_from_its_third_late_answer_until_it_has_been_prompt_for_a_while()
    {
        Run(seconds: 10);
        _milliseconds[4] = 100;
        Run(seconds: 3);
        Assert.That(Slow, Is.Empty);
        Run(seconds: 9);
        Assert.That(Slow, Is.EqualTo([4]));

        _milliseconds[4] = 0;
        Run(seconds: 9);
        Assert.That(Slow, Is.EqualTo([4]));
        Run(seconds: 8);
        Assert.That(Slow, Is.Empty);
    }

    [Test]
    public void Distant_member_should_not_be_slow()
    {
        _milliseconds[4] = 200;
        Run(seconds: 10);
        _milliseconds[4] = 300;

        Run(seconds: 30);

        Assert.That(Slow, Is.Empty);
    }

    [Test]
    public void Member_should_be_slow_only_if_it_is_much_later_than_the_others()
    {
        Run(seconds: 10);
        _milliseconds[2] = _milliseconds[3] = 100;
        _milliseconds[4] = 200;
        for (int second = 0; second < 30; second++)
        {
            Run(seconds: 1);
            Assert.That(Slow, Is.Empty);
        }

        _milliseconds[4] = 400;
        Run(seconds: 12);
        Assert.That(Slow, Is.EqualTo([4]));
    }

    [Test]
    public void At_most_half_of_the_members_should_be_slow()
    {
        _node.Receive(LoneMachine.Record(2).ToPeer(), SlownessReport.Message);
        _node.Receive(LoneMachine.Record(3).ToPeer(), SlownessReport.Message);
        Assert.That(Slow, Is.EqualTo([2, 3]));

        _node.Receive(LoneMachine.Record(4).ToPeer(), SlownessReport.Message);
        Assert.That(Slow, Is.Empty);
    }

    [Test]
    public void Late_node_should_blame_no_member_for_late_answers()
    {
        Run(seconds: 10);
        _node.Machine.Lag = new ProcessLag(TimeSpan.FromMilliseconds(100), Duration: TimeSpan.Zero);
        _milliseconds[4] = 100;

        Run(seconds: 30);

        Assert.That(Slow, Is.Empty);
    }

    [Test]
    public void Member_that_reports_itself_should_be_slow_unless_this_node_is_too([Values] bool isNodeSlow)
    {
        _node.Machine.Lag = isNodeSlow ? s_slow : default;

        _node.Receive(LoneMachine.Record(3).ToPeer(), SlownessReport.Message);
        _node.Receive(LoneMachine.Record(77).ToPeer(), SlownessReport.Message);

        Assert.That(Slow, isNodeSlow ? Is.Empty : Is.EqualTo([3]));
    }

    [Test]
    public void Node_should_report_itself_with_its_answers_while_it_is_slow([Values] bool isSlow)
    {
        _node.Machine.Lag = isSlow ? s_slow : default;

        _node.Receive(LoneMachine.Record(3).ToPeer(), new Ping(1, []));

        Assert.That(
            _node.Effects.Sent.Exists(static sent => sent.Message == SlownessReport.Message), Is.EqualTo(isSlow));
    }

    [Test]
    public void Member_that_returns_from_the_dead_should_be_slow_until_it_has_been_prompt_for_a_while()
    {
        _node.Execute(new ReportPeerSignal(LoneMachine.Record(4).ToPeer(), PeerSignal.Ended));
        Run(seconds: 60);

        _node.HearItself(LoneMachine.Record(4, incarnation: 2));

        Assert.That(Slow, Is.EqualTo([4]));
        Run(seconds: 17);
        Assert.That(Slow, Is.Empty);
    }

    [Test]
    public void Member_should_be_slow_once_however_often_it_reports_and_not_after_its_end()
    {
        Run(seconds: 10);
        _node.Receive(LoneMachine.Record(3).ToPeer(), SlownessReport.Message);
        _node.Receive(LoneMachine.Record(3).ToPeer(), SlownessReport.Message);
        Assert.That(Slow, Is.EqualTo([3]));

        _node.Execute(new ReportPeerSignal(LoneMachine.Record(3).ToPeer(), PeerSignal.Ended));

        Assert.That(Slow, Is.Empty);
        Assert.That(_node.Machine.Slow.Count, Is.EqualTo(2));
    }

    [Test]
    public void Member_that_the_table_has_dropped_should_be_forgotten()
    {
        SlowMembers slow = _node.Machine.Slow;
        slow.OnReturned(LoneMachine.Id(77));

        slow.Forget();
        slow.OnProbed(LoneMachine.Id(2), TimeSpan.Zero);

        Assert.That(Slow, Is.Empty);
        Assert.That(slow.Count, Is.EqualTo(1));
    }

    private void Run(int seconds)
    {
        for (int step = 0; step < seconds * 1000 / StepMilliseconds; step++)
        {
            _elapsed += TimeSpan.FromMilliseconds(StepMilliseconds);
            _node.AdvanceTo(_elapsed);
            foreach ((Peer to, ProtocolMessage message) in _node.Effects.Sent)
            {
                if (message is Ping ping && _milliseconds.TryGetValue(to.Id.Low, out int milliseconds))
                {
                    _answers.Add((_node.Now + TimeSpan.FromMilliseconds(milliseconds), to, new Ack(ping.Sequence, [])));
                }
            }

            _node.Effects.Sent.Clear();
            _answers.FindAll(answer => answer.At <= _node.Now).ForEach(answer => _node.Receive(answer.From, answer.Ack));
            _answers.RemoveAll(answer => answer.At <= _node.Now);
        }
    }
}
