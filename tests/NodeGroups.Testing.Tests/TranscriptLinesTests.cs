using Microsoft.Extensions.Logging;

namespace NodeGroups.Testing.Tests;

/// <summary>Tests that expect no warnings could never fail if these helpers missed a line.</summary>
internal sealed class TranscriptLinesTests
{
    [TestCase(LogLevel.Information, 0)]
    [TestCase(LogLevel.Warning, 1)]
    [TestCase(LogLevel.Error, 1)]
    [TestCase(LogLevel.Critical, 1)]
    public Task Warnings_and_errors_should_be_found(LogLevel level, int expected) =>
        TestCluster.RunAsync(1, new[] { (int)level, expected }, static async (cluster, arguments) =>
        {
            TestHost host = await cluster.StartAsync("web");
            ILogger logger = host.Get<ILoggerFactory>().CreateLogger("Shop");

            logger.Log((LogLevel)arguments[0], default, "Out of stock.", exception: null, static (text, _) => text);

            Assert.That(cluster.Transcript.FindWarningsAndErrors(), Has.Length.EqualTo(arguments[1]));
        });

    [Test]
    public Task Events_should_be_found_by_their_ids() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost host = await cluster.StartAsync("web");
        ILogger logger = host.Get<ILoggerFactory>().CreateLogger("Shop");

        logger.Log(LogLevel.Warning, 7001, "Out of stock.", exception: null, static (text, _) => text);
        logger.Log(LogLevel.Warning, 7002, "Closed.", exception: null, static (text, _) => text);

        Assert.That(cluster.FindEvents(7000, 7001), Has.Length.EqualTo(1).And.All.EndsWith("Out of stock."));
    });
}
