using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Session;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Caching;

/// <summary>Commits a session before the response starts. The framework commits afterwards, so the browser's next
/// request could overtake the write.</summary>
internal sealed class EarlySessionCommit : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        if (application.ApplicationServices.GetService<ISessionStore>() is not null)
        {
            application.Use(static (context, inner) =>
            {
                context.Response.OnStarting(CommitAsync, context);
                return inner(context);
            });
        }

        next(application);
    };

    private static async Task CommitAsync(object context)
    {
        // Before a response without a body, the middleware has committed already, and has removed the feature.
        if (((HttpContext)context).Features.Get<ISessionFeature>()?.Session is { } session)
        {
            // The middleware repeats a commit that has failed, and logs its failure.
            await session.CommitAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
