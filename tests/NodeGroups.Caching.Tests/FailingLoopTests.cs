using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Caching.Tests;

/// <summary>An exception does not cut a cache off from the notices of the others.</summary>
internal sealed class FailingLoopTests
{
    private static readonly TimeSpan s_safety = TimeSpan.FromSeconds(30);

    [Test]
    public async Task Cache_should_keep_listening_although_its_logger_throws([Values] Framework framework)
    {
        await using Instances instances = new(services =>
        {
            services.AddCache(framework);
            services.AddSingleton<ILoggerProvider, ThrowingLog>();
        });
        (Instance reader, Instance writer) = await instances.StartTwoAsync();
        await reader.CatchUpWithAsync(writer);
        await reader.Cache.ReadAsync("tea", "old");

        // The clearing is logged.
        await reader.DoubtAsync(framework, writer).WaitAsync(s_safety);

        Assert.That(await reader.Cache.ReadAsync("tea", "new"), Is.EqualTo("new"));
        Assert.That(reader.Warnings, Is.Empty);
    }

    [Test]
    public async Task Cache_should_report_a_loop_that_throws_and_clear_itself([Values] Framework framework)
    {
        await using Instances instances = new(services =>
        {
            services.AddCache(framework);
            services.AddSingleton<TimeProvider, FailingClock>();
        });
        (Instance reader, Instance writer) = await instances.StartTwoAsync();
        await reader.CatchUpWithAsync(writer);
        using MetricCollector<long> cleared = reader.Collect("cleared");

        ((FailingClock)reader.Get<TimeProvider>()).FailOnce();
        await instances.StartAsync();

        await cleared.WaitForMeasurementsAsync(1, s_safety);
        Assert.That(cleared.LastMeasurement!.Tags.Values, Has.Member("failure"));
        Assert.That(reader.Warnings, Is.EqualTo([1905]));
        Assert.That(reader.FindException(1905), Is.TypeOf<InsufficientMemoryException>());
    }

    /// <summary>Throws when the cache reads it to judge a change of the members.</summary>
    private sealed class FailingClock : TimeProvider
    {
        private bool _fails;

        public void FailOnce() => Volatile.Write(ref _fails, true);

        public override long GetTimestamp() =>
            Volatile.Read(ref _fails) && IsCalledByCache() && Interlocked.Exchange(ref _fails, false)
                ? throw new InsufficientMemoryException()
                : base.GetTimestamp();

        private static bool IsCalledByCache() => new StackTrace().GetFrames()
            .Select(static frame => frame.GetMethod()?.DeclaringType)
            .TakeWhile(static type => type?.Assembly != typeof(INode).Assembly)
            .Any(static type => type?.FullName?.Contains("MissedInvalidationDetector+<RunAsync>", StringComparison.Ordinal) == true);
    }

    private sealed class ThrowingLog : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) =>
            categoryName == "NodeGroups.Caching" ? this : NullLogger.Instance;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => throw new IOException("The disk is full.");

        public void Dispose()
        {
        }
    }
}
