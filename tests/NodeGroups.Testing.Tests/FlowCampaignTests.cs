using NodeGroups.Campaign;

namespace NodeGroups.Testing.Tests;

/// <summary>A few cases of the campaign <c>flow</c>. Its exact limits move with a seed's course, so these check what users
/// rely on.</summary>
[Category("Slow")]
internal sealed class FlowCampaignTests
{
    [Test]
    public async Task Far_member_should_lose_nothing_and_answer_calls_when_its_link_narrows()
    {
        FlowScore score = await MeasureAsync("narrows-lone");

        Assert.That((score.Lost, score.Dead, score.Failed), Is.EqualTo((0, 0, 0)));
        Assert.That(score.Wait, Is.LessThan(10));
    }

    [Test]
    public async Task Two_far_members_should_keep_the_queue_of_their_link_short()
    {
        FlowScore score = await MeasureAsync("sites-thin");

        Assert.That((score.Lost, score.Dead, score.Failed), Is.EqualTo((0, 0, 0)));
        Assert.That(score.Late, Is.LessThan(3));
    }

    [TestCase("cut")]
    [TestCase("cut-out")]
    [Sweep(HasDistinctCases = true)]
    public async Task Broken_link_should_hold_a_stream_for_at_most_two_seconds(string name)
    {
        FlowScore score = await MeasureAsync(name);

        Assert.That((score.Lost, score.Dead), Is.EqualTo((0, 0)));
        Assert.That(score.Wait, Is.LessThan(2.1));
    }

    [TestCase("lan-freeze-5")]
    [TestCase("lan-starve-2")]
    [TestCase("lan-creep")]
    [TestCase("lan-stutter")]
    [TestCase("lan-large-creep")]
    [TestCase("lan-burst-3")]
    [TestCase("lan-light-10")]
    [TestCase("lan-stall")]
    [TestCase("lan-peaks-groups")]
    [TestCase("lan-peaks-gbit")]
    [Sweep(HasDistinctCases = true)]
    public async Task Requests_on_a_LAN_should_be_responsive_and_cheap(string name) =>
        Assert.That((await MeasureAsync(name)).FindMisses(FlowScore.ReadLimits()[name]), Is.Empty);

    [TestCase("slow-disturbed")]
    [TestCase("slow-tree")]
    [TestCase("slow-tree-full")]
    [Sweep(HasDistinctCases = true)]
    public async Task Starved_member_should_not_delay_messages_between_the_others(string name) =>
        Assert.That((await MeasureAsync(name)).FindMisses(FlowScore.ReadLimits()[name]), Is.Empty);

    [Test]
    public void Each_case_should_have_limits_that_allow_no_loss()
    {
        Dictionary<string, FlowScore> limits = FlowScore.ReadLimits();

        Assert.That(limits.Keys, Is.EquivalentTo(FlowCase.All.Select(static one => one.Name)));
        Assert.That(limits.Values.Select(static one => one.Lost + one.Dead), Is.All.Zero);
    }

    [Test]
    public void Score_should_miss_a_limit_by_a_lower_share_or_by_any_other_higher_figure()
    {
        FlowScore limits = new(0, 0, Share: 0.5, Copies: 2, Wait: 1, Late: 1, Light: 1, Call: 1, Failed: 0);

        Assert.That((limits with { Share = 0.6, Wait = 0.5 }).FindMisses(limits), Is.Empty);
        Assert.That((limits with { Share = 0.4, Late = 2 }).FindMisses(limits), Is.EqualTo(["share misses 0.5", "late misses 1"]));
    }

    [Test]
    public void Rounds_should_show_the_median_of_a_figure_and_every_loss()
    {
        FlowScore usual = new(0, 0, Share: 0.5, Copies: 2, Wait: 1, Late: 1, Light: 1, Call: 1, Failed: 0);

        FlowScore combined = FlowScore.Combine(usual with { Wait = 9, Lost = 1 }, usual with { Wait = 2, Late = 5 }, usual);

        Assert.That(combined, Is.EqualTo(usual with { Wait = 2, Lost = 1 }));
    }

    private static async Task<FlowScore> MeasureAsync(string name)
    {
        int place = FlowCase.All.Index().Single(one => one.Item.Name == name).Index;
        return (await FlowCommand.MeasureAsync([place], round: 0))[place];
    }
}
