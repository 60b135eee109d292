using NodeGroups.Trials;

namespace SimulationTests.Experiments;

/// <summary>When the system test <c>memory</c> accepts an <see cref="OutOfMemoryException"/>.</summary>
internal sealed class MemoryRuleTests
{
    [TestCase(69, ExpectedResult = true)]
    [TestCase(70, ExpectedResult = false)]
    [TestCase(-1, ExpectedResult = false)]
    public bool Exception_should_be_accepted_only_if_the_heap_had_room(long livePercent) =>
        MemoryCase.HadRoom(livePercent);

    [TestCase(0, 0, 0, false, ExpectedResult = true)]
    [TestCase(6, 0, 0, true, ExpectedResult = true)]
    [TestCase(6, 0, 0, false, ExpectedResult = false)]
    [TestCase(6, 1, 0, true, ExpectedResult = false)]
    [TestCase(0, 0, 1, true, ExpectedResult = false)]
    public bool Loss_should_be_accepted_only_if_it_is_reported_and_follows_an_exception(
        long missed, long unreported, long disordered, bool hasRunOutOfMemory) =>
        new ImportResult(missed, unreported, disordered).IsAcceptable(hasRunOutOfMemory);
}
