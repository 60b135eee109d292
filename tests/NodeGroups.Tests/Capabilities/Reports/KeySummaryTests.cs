using NodeGroups.Runtime;

namespace NodeGroups.Tests.Reports;

internal sealed class KeySummaryTests
{
    [TestCase("", "plain", "plain")]
    [TestCase("", null, null)]
    [TestCase("1 uses a", "a")]
    [TestCase("all use a; 1 accepts b", "a", "a b", "a")]
    [TestCase("all use a; all accept b", "a b", "a b", "a b")]
    [TestCase("2 use b, 1 uses a; all accept a, b", "a b", "b a", "b a")]
    [TestCase("all use b", "b", "b", "b")]
    [TestCase("2 use a, 1 unknown; 2 accept plain text", "a plain", "a plain", null)]
    [TestCase("1 uses a, 1 uses plain text; all accept plain text; 1 accepts a", "a plain", "plain")]
    public void Sentence_should_name_the_completed_step_of_a_replacement(string expected, params string?[] members) =>
        Assert.That(KeySummary.Describe([.. members.Select(static keys => keys?.Split(' '))]), Is.EqualTo(expected));
}
