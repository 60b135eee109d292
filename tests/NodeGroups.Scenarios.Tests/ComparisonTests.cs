using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Comparison;

namespace NodeGroups.Scenarios.Tests;

/// <summary>The README's first command, which compares gossip with sending to every member.</summary>
internal sealed class ComparisonTests
{
    [Test]
    [Category("Slow")]
    public async Task Cluster_without_arguments_should_show_what_gossip_gains_on_one_screen()
    {
        using SampleProgram program = new("Cluster");

        (int exitCode, string output) = await program.EndAsync(CancellationToken.None);

        Assert.That(exitCode, Is.Zero, output);
        string[] lines = output.ReplaceLineEndings("\n").TrimEnd().Split('\n');
        using (Assert.EnterMultipleScope())
        {
            Assert.That(lines, Has.Length.AtMost(23).And.All.Length.AtMost(80), output);
            Assert.That(output, Does.Contain("limits the upload of each to 100 Mbit/s"));
            Assert.That(ReadRow("64 bytes"), Is.EqualTo((20, 19, 20)));
            Assert.That(ReadRow("60 KB"), Is.EqualTo((20, 19, 20)));
            Assert.That(Read("60 KB", "gossipCopies"), Is.LessThan(19));
            Assert.That(ReadRow("64 bytes, 5 broken links"), Is.EqualTo((15, 19, 20)));
            Assert.That(output, Does.Contain("5 broken links: gossip wins. It reaches 5 more members."));
        }

        (int, int, int) ReadRow(string row) => (Read(row, "reached"), Read(row, "copies"), Read(row, "gossipReached"));

        int Read(string row, string cell)
        {
            string pattern = $@"(?m)^{row} +[\d.]+ ms +(?<reached>\d+) +(?<copies>\d+)"
                + @" +[\d.]+ ms +(?<gossipReached>\d+) +(?<gossipCopies>\d+)";
            return int.Parse(Regex.Match(output, pattern).Groups[cell].Value, CultureInfo.InvariantCulture);
        }
    }

    [TestCase(90, 20, 36, 20, ExpectedResult = "row: gossip wins. It is 2.5 times as fast.")]
    [TestCase(1, 20, 1.5, 20, ExpectedResult = "row: sending to every member wins. It is 1.5 times as fast.")]
    [TestCase(1, 20, 1.1, 20, ExpectedResult = "row: both are about equally fast.")]
    [TestCase(1, 15, 400, 20, ExpectedResult = "row: gossip wins. It reaches 5 more members.")]
    [TestCase(90, 20, 36, 19, ExpectedResult = "row: sending to every member wins. It reaches 1 more member.")]
    public string Conclusion_should_follow_from_the_figures(
        double directTime, int directReach, double gossipTime, int gossipReach) =>
        ComparisonText.Conclude(
            new ComparisonRow("row", new Outcome(directTime, directReach, 19), new Outcome(gossipTime, gossipReach, 4)));

    [Test]
    public void Gossip_that_sends_to_every_member_should_claim_no_win() =>
        Assert.That(
            ComparisonText.Conclude(new ComparisonRow("row", new Outcome(2, 20, 19), new Outcome(1, 20, 19))),
            Is.EqualTo("row: sending to every member is best, so gossip does that, too."));

    [Test]
    public void Summary_should_have_the_worst_reach_and_the_median_of_all_else() =>
        Assert.That(
            Outcome.Summarize([new Outcome(9, 20, 4), new Outcome(1, 17, 19), new Outcome(2, 20, 3)]),
            Is.EqualTo(new Outcome(2, 17, 4)));
}
