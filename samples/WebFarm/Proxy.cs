using Yarp.ReverseProxy.Forwarder;

namespace Launching;

/// <summary>A load balancer without sticky sessions. The samples LongJob and Rooms use it, too.</summary>
internal static class Proxy
{
    /// <summary>Starts the instances, and sends each request to the next one.</summary>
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
            if (urls.Length == 0)
            {
                http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
                return;
            }

            await forwarder.SendAsync(http, urls[Interlocked.Increment(ref turn) % urls.Length], client, ForwarderRequestConfig.Empty, new KeepHost());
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
