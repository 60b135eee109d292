using NodeGroups.Values;

namespace NodeGroups.Tests;

internal sealed class SettingInterpretationTests
{
    [TestCase("IsOpen", null, ExpectedResult = "false")]
    [TestCase("Sizes:0", null, ExpectedResult = "0")]
    [TestCase("Day", null, ExpectedResult = "0")]
    [TestCase("Price", null, ExpectedResult = "0")]
    [TestCase("Timeout", null, ExpectedResult = "0")]
    [TestCase("Start", null, ExpectedResult = null)]
    [TestCase("Sizes:0", "5", ExpectedResult = null)]
    [TestCase("Sizes:0", "", ExpectedResult = null)]
    [TestCase("Sizes:0", "five", ExpectedResult = "nothing, because it is not a valid Int32")]
    [TestCase("Timeout", "30", ExpectedResult = "30 days")]
    [TestCase("Timeout", "1:00", ExpectedResult = "1 hour")]
    [TestCase("Start", "01/02/2030", ExpectedResult = "2 January 2030")]
    [TestCase("End", "01/02/2030 13:00", ExpectedResult = "2 January 2030, 13:00:00")]
    public string? Text_should_be_explained_as_the_binder_reads_it(string path, string? text) =>
        SettingInterpretation.Find(typeof(Shop), $"Shop:{path}", text);

    private sealed record Shop(
        bool IsOpen, List<int> Sizes, DayOfWeek Day, decimal Price, TimeSpan Timeout, DateTime? Start, DateTimeOffset End);
}
