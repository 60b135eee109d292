using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Session;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Caching;

/// <summary>Saves the ASP.NET Core session before the response starts. The framework saves it afterwards, so the
/// browser's next request could reach another instance before the write.</summary>
internal sealed partial class EarlySessionCommit : IStartupFilter
{
    private readonly ILogger _logger;
    private readonly RateLimitedLog _failures;

    public EarlySessionCommit(ILoggerFactory loggers, TimeProvider? time = null)
    {
        _logger = loggers.CreateLogger("NodeGroups.Caching");
        _failures = new RateLimitedLog(
            time ?? TimeProvider.System, count => LogSuppressed(_logger, count), limit: 1, TimeSpan.FromMinutes(1));
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        if (application.ApplicationServices.GetService<ISessionStore>() is not null)
        {
            // One delegate serves all requests.
            Func<object, Task> commit = CommitAsync;
            application.Use((context, inner) =>
            {
                context.Response.OnStarting(commit, context);
                return inner(context);
            });
        }

        next(application);
    };

    [LoggerMessage(1977, LogLevel.Information,
        "A session could not be saved before its response started. The session middleware will retry at the end of the "
        + "request, and will log an error if that also fails.")]
    private static partial void LogFailed(ILogger logger, Exception exception);

    [LoggerMessage(1978, LogLevel.Information,
        "Suppressed {Count} similar messages about sessions that could not be saved before their responses started.")]
    private static partial void LogSuppressed(ILogger logger, long count);

    private async Task CommitAsync(object context)
    {
        // Before a response without a body, the middleware has committed already, and has removed the feature.
        if (((HttpContext)context).Features.Get<ISessionFeature>()?.Session is not { } session)
        {
            return;
        }

        try
        {
            await session.CommitAsync().ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            if (_failures.TryAcquire())
            {
                LogFailed(_logger, exception);
            }
        }
    }
}
