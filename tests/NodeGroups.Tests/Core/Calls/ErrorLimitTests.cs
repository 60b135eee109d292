namespace NodeGroups.Tests;

/// <summary>Callers see at most 1 KiB of an exception.</summary>
internal sealed class ErrorLimitTests
{
    /// <summary>The type takes 27 of the 1,024 bytes.</summary>
    [TestCase("x", 997)]
    [TestCase("ö", 498)]
    [TestCase("€", 332)]
    public async Task Long_message_should_arrive_cut_at_a_character(string character, int count)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        nodes[1].Handle(Methods.Echo, (_, _, _) => throw new InvalidOperationException(
            new string(character[0], 5000)));

        CallFailedException? failure = Assert.ThrowsAsync<CallFailedException>(async () =>
            await nodes[0].CallAsync(nodes[1].Address, Methods.Echo, 1, null, cluster.Token));

        Assert.That(
            failure!.Error.Message, Is.EqualTo($"InvalidOperationException: {new string(character[0], count)}"));
    }
}
