using Microsoft.Extensions.Logging;

namespace NodeGroups;

/// <summary>
/// The logger factory of a service provider that was built before the host. Its loggers switch to the host's log once
/// the host exists, because the application may add logging providers later, or dispose the early service provider.
/// Thread-safe.
/// </summary>
/// <param name="own">The early service provider's factory.</param>
/// <param name="findHost">Returns the host's factory; null while there is no host.</param>
internal sealed class EarlyLoggerFactory(ILoggerFactory own, Func<ILoggerFactory?> findHost) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) =>
        findHost()?.CreateLogger(categoryName) ?? new EarlyLogger(own.CreateLogger(categoryName), categoryName, findHost);

    public void AddProvider(ILoggerProvider provider) => (findHost() ?? own).AddProvider(provider);

    /// <summary>Does nothing: both factories belong to their service providers.</summary>
    public void Dispose()
    {
    }

    private sealed class EarlyLogger(ILogger first, string category, Func<ILoggerFactory?> findHost) : ILogger
    {
        private ILogger? _ofHost;

        private ILogger Current => (_ofHost ??= findHost()?.CreateLogger(category)) ?? first;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => Current.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => Current.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Current.Log(logLevel, eventId, state, exception, formatter);
    }
}
