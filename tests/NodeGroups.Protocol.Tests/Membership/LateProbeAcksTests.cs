using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;
using NodeGroups.Tests.Gossip;

namespace NodeGroups.Tests.Membership;

public sealed class LateProbeAcksTests
{
    [TestCase(new[] { 9.0 }, 0)]
    [TestCase(new[] { 9.0, 0.1 }, 0)]
    [TestCase(new[] { 9.0, 2 }, 6)]
    [TestCase(new[] { 1.0, 9, 2 }, 6)]
    public void Second_latest_member_should_decide_which_silence_is_no_evidence(double[] delays, double expected)
    {
        LateProbeAcks answers = Answer(delays);

        Assert.That(answers.FindExplainableSilence(GossipProbe.At(10)).TotalSeconds, Is.EqualTo(expected));
    }

    [Test]
    public void Prompt_answer_should_end_the_allowance_and_so_should_time()
    {
        LateProbeAcks answers = Answer([2, 2]);
        Assert.That(answers.FindExplainableSilence(GossipProbe.At(31)), Is.EqualTo(TimeSpan.Zero));

        answers.OnPing(7, GossipProbe.IdOf(0), GossipProbe.At(11));
        answers.OnAnswer(7, GossipProbe.IdOf(0), GossipProbe.At(11.01));

        Assert.That(answers.FindExplainableSilence(GossipProbe.At(12)), Is.EqualTo(TimeSpan.Zero));
    }

    [TestCase(new[] { 2.0, 0.1 }, 11, ExpectedResult = false)]
    [TestCase(new[] { 2.0, 2, 0.1 }, 11, ExpectedResult = true)]
    [TestCase(new[] { 2.0, 2, 0.1 }, 51, ExpectedResult = false)]
    public bool Silence_should_be_common_for_a_while_after_two_late_members(double[] delays, int second) =>
        Answer(delays).IsSilenceCommon(GossipProbe.IdOf(0), GossipProbe.At(second));

    [TestCase(0, ExpectedResult = true)]
    [TestCase(1, ExpectedResult = false)]
    public bool Single_objection_should_excuse_only_its_own_member(int member)
    {
        LateProbeAcks answers = Answer([]);

        answers.OnRefutation(GossipProbe.IdOf(0), GossipProbe.At(10));

        return answers.IsSilenceCommon(GossipProbe.IdOf(member), GossipProbe.At(20));
    }

    [TestCase(new int[0], ExpectedResult = 2)]
    [TestCase(new[] { 1 }, ExpectedResult = 2)]
    [TestCase(new[] { 0 }, ExpectedResult = 6)]
    [TestCase(new[] { 1, 2 }, ExpectedResult = 6)]
    public int Only_answers_behind_data_should_count_as_a_full_link(int[] busyMembers)
    {
        LateProbeAcks answers = Answer([2, 2, 2]);

        foreach (int member in busyMembers)
        {
            answers.OnWaitingBehindData(GossipProbe.IdOf(member), GossipProbe.At(10));
        }

        return answers.FindTimeoutMultiplier(GossipProbe.IdOf(0), GossipProbe.At(20));
    }

    /// <summary>Lets a member answer at second 10 for each delay.</summary>
    private static LateProbeAcks Answer(double[] delays)
    {
        LateProbeAcks answers = new(new MembershipSettings());
        for (int member = 0; member < delays.Length; member++)
        {
            answers.OnPing((uint)member, GossipProbe.IdOf(member), GossipProbe.At(10 - delays[member]));
            answers.OnAnswer((uint)member, GossipProbe.IdOf(member), GossipProbe.At(10));
        }

        return answers;
    }
}
