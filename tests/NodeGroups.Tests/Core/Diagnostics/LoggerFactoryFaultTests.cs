using Microsoft.Extensions.Logging;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>A node does without loggers that the application cannot create.</summary>
internal sealed class LoggerFactoryFaultTests
{
    [Test]
    public async Task Node_should_start_and_end_without_the_loggers_that_its_factory_fails_to_create()
    {
        using FailingFactory factory = new();
        NodeOptions options = TolerantOptions.Local();
        options.LoggerFactory = factory;
        await using Node node = await Node.StartAsync(options);
        Assert.That(node.All.View.Members, Has.Count.EqualTo(1));
        Assert.That(factory.Requests, Is.Positive);
    }

    private sealed class FailingFactory : ILoggerFactory
    {
        private int _requests;

        public int Requests => _requests;

        public ILogger CreateLogger(string categoryName)
        {
            Interlocked.Increment(ref _requests);
            throw new InvalidOperationException("no logger");
        }

        public void AddProvider(ILoggerProvider provider)
        {
        }

        public void Dispose()
        {
        }
    }
}
