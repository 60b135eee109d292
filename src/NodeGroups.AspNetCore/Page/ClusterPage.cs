using System.Net.Mime;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Caching;

namespace NodeGroups;

/// <summary>Serves the JSON endpoints of the live cluster page (<c>MapNodeGroups</c>).</summary>
internal sealed class ClusterPage(IServiceProvider services)
{
    /// <summary>The header that a request for a test message needs: a form on another site cannot send it.</summary>
    public const string TestHeader = "X-NodeGroups";

    /// <summary>Resolves the node on first use, so that invalid options fail the host's startup and not
    /// <c>MapNodeGroups</c>.</summary>
    private INode Node => services.GetRequiredService<INode>();

    /// <summary>Writes the cluster as the member <c>node</c> sees it, or the application's own node if that is
    /// gone.</summary>
    public Task WriteStateAsync(HttpContext http) => AnswerAsync(http, PageJson.Default.ClusterStatus, async () =>
    {
        if (FindOther(http.Request.Query["node"]) is { } reporter)
        {
            try
            {
                return await Node.GetClusterStatusAsync(reporter, http.RequestAborted).ConfigureAwait(false);
            }
            catch (CallFailedException)
            {
                // The member has just exited. The page shows which node reports instead.
            }
        }

        return await Node.GetClusterStatusAsync(http.RequestAborted).ConfigureAwait(false);
    });

    /// <summary>Writes the status of the member <c>id</c>.</summary>
    public Task WriteMemberAsync(HttpContext http) => AnswerAsync(http, PageJson.Default.NodeStatus, () =>
        NodeId.TryParse(http.Request.Query["id"], null, out NodeId id) && Node.All.View.Find(id) is { } member
            ? Node.GetStatusAsync(member, http.RequestAborted)
            : throw new KeyNotFoundException());

    /// <summary>Writes the size of the distributed cache on each instance; none if this application has no such cache.</summary>
    public Task WriteCacheAsync(HttpContext http) => AnswerAsync(http, PageJson.Default.CacheSurvey, async () =>
    {
        if (services.GetService<CacheStarter>() is not { } starter)
        {
            return new CacheSurvey([]);
        }

        CacheReplica replica = await starter.Replica.WaitAsync(http.RequestAborted).ConfigureAwait(false);
        return await new CacheSurveyor(replica.Node, starter.Name).SurveyAsync(http.RequestAborted).ConfigureAwait(false);
    });

    /// <summary>Sends a test message from the member <c>node</c>, or from the application's own node.</summary>
    public Task WriteTestAsync(HttpContext http) => http.Request.Headers.ContainsKey(TestHeader)
        ? AnswerAsync(http, PageJson.Default.TestMessageResult, () =>
            FindOther(http.Request.Query["node"]) is { } sender
                ? Node.SendTestMessageAsync(sender, http.RequestAborted)
                : Node.SendTestMessageAsync(http.RequestAborted))
        : RefuseAsync(http, StatusCodes.Status400BadRequest, $"The header {TestHeader} is missing.");

    private static async Task AnswerAsync<T>(HttpContext http, JsonTypeInfo<T> type, Func<ValueTask<T>> read)
    {
        T value;
        try
        {
            value = await read().ConfigureAwait(false);
        }
        catch (KeyNotFoundException)
        {
            await RefuseAsync(http, StatusCodes.Status404NotFound, "This node is not in the cluster any more.")
                .ConfigureAwait(false);
            return;
        }
        catch (CallFailedException exception)
        {
            await RefuseAsync(http, StatusCodes.Status503ServiceUnavailable, exception.Error.Message)
                .ConfigureAwait(false);
            return;
        }
        catch (Exception exception) when (exception is ObjectDisposedException or InvalidOperationException)
        {
            await RefuseAsync(http, StatusCodes.Status503ServiceUnavailable, "The application's node is not running.")
                .ConfigureAwait(false);
            return;
        }

        http.Response.ContentType = MediaTypeNames.Application.Json;
        http.Response.Headers.CacheControl = "no-store";
        await JsonSerializer.SerializeAsync(http.Response.Body, value, type, http.RequestAborted).ConfigureAwait(false);
    }

    private static Task RefuseAsync(HttpContext http, int status, string reason)
    {
        http.Response.StatusCode = status;

        // The page shows such a reason alone, but a proxy's text together with the status.
        http.Response.Headers[TestHeader] = "reason";
        http.Response.ContentType = "text/plain; charset=utf-8";
        return http.Response.WriteAsync(reason, http.RequestAborted);
    }

    /// <summary>Finds another member by its id.</summary>
    private Member? FindOther(string? text) =>
        NodeId.TryParse(text, null, out NodeId id) && id != Node.Id ? Node.All.View.Find(id) : null;
}
