using Yarp.ReverseProxy.Forwarder;

namespace Launching;

/// <summary>A load balancer without sticky sessions. The samples LongJob and Rooms use it, too.</summary>
internal static class Proxy
{
    /// <summary>Starts the instances, and sends each request to the next one that accepts it.</summary>
    public static async Task RunAsync(Launcher launcher, string[] args)
    {
        WebApplicationBuilder builder = Launcher.CreateFront(args);
        builder.Services.AddHttpForwarder();
        await using WebApplication proxy = builder.Build();
        using HttpMessageInvoker client = new(new SocketsHttpHandler { UseCookies = false, UseProxy = false, AllowAutoRedirect = false });
        uint turn = 0;
        proxy.Map("/{**path}", async (HttpContext http, IHttpForwarder forwarder) =>
        {
            string[] urls = [.. launcher.Instances.Select(instance => instance.Url).OfType<string>()];
            uint first = Interlocked.Increment(ref turn);
            for (int i = 0; i < urls.Length; i++)
            {
                string url = urls[(first + i) % urls.Length];
                await forwarder.SendAsync(http, url, client, ForwarderRequestConfig.Empty, new KeepHost());

                // An instance that is shutting down refuses connections, so the request has not run.
                Exception? failure = http.GetForwarderErrorFeature()?.Exception;
                if (failure is not HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError })
                {
                    return;
                }

                http.Features.Set<IForwarderErrorFeature>(null);
                http.Response.Clear();
            }

            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        });
        await launcher.RunAsync(proxy);
    }

    /// <summary>Keeps the browser's Host header, so that an instance's redirects lead to the proxy.</summary>
    private sealed class KeepHost : HttpTransformer
    {
        public override async ValueTask TransformRequestAsync(
            HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
        {
            await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
            proxyRequest.Headers.Host = httpContext.Request.Host.Value;
        }
    }
}
