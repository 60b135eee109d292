using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>The parent's log line about a child that ended by itself.</summary>
internal sealed class ExitReasonFinderTests
{
    [TestCase("none")]
    [TestCase("good night", "good evening", "good night")]
    [TestCase("Unhandled exception. System.InvalidOperationException: no stock",
        "ready", "Unhandled exception. System.InvalidOperationException: no stock", "in this place",
        "   at Shop.Count()", "   at System.Threading.Thread.StartCallback()")]
    [TestCase("Stack overflow.", "Stack overflow.", "Repeated 9 times:", "--------", "   at A.B()", "--------")]
    [TestCase("worse",
        "bad", "worse", "   at A.B()", "--- End of stack trace from previous location ---", "   at C()", "")]
    [TestCase("   at C()", "   at A.B()", "   at C()")]
    public void Last_words_should_be_the_most_informative_line(string expected, params string[] output) =>
        Assert.That(ExitReasonFinder.Choose(output), Is.EqualTo(expected));
}
