namespace NodeGroups.Conventions.Tests;

/// <summary>The pages that eng/check-tutorial.sh follows. Only the release check runs it, which is too late to learn that
/// it cannot read a new block.</summary>
public sealed class FollowedPageTests
{
    [TestCase("docs/getting-started.md")]
    [TestCase("docs/deployment.md")]
    public void Block_that_is_no_command_should_have_a_comment_that_says_what_it_is(string page)
    {
        string[] lines = Repository.ReadLines(page);

        IEnumerable<string> unmarked = Enumerable.Range(1, lines.Length - 1)
            .Where(i => NeedsComment(lines[i]) && !lines[i - 1].StartsWith("<!-- ", StringComparison.Ordinal))
            .Select(i => $"{page}:{i + 1}");

        Assert.That(unmarked, Is.Empty, "The header of eng/check-tutorial.sh lists the comments.");
    }

    private static bool NeedsComment(string line) =>
        line.StartsWith("```", StringComparison.Ordinal) && line is not ("```" or "```bash" or "```sh");
}
