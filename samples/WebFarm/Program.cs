// A shop with sign-in, a session, a hub, caches, a flag and a nightly job, on three instances: docs/web-farm.md.
// Shop.cs is the application. This file stands for the platform: it runs the instances behind a proxy.
//
// Expected output:
//   web-1 runs as process ...
//   web-2 runs as process ...
//   web-3 runs as process ...
//   Open http://127.0.0.1:... in two windows.
//   Enter 1, 2 or 3 to kill that instance, and again to start it anew. Enter d to replace all. Ctrl+C ends.
using Launching;
using WebFarm;
using Yarp.ReverseProxy.Forwarder;

if (args is [InstanceProcess.Command, .. string[] settings])
{
    await InstanceProcess.ServeAsync(Shop.Build(Shop.Create(settings)));
    return;
}

DirectoryInfo folder = Directory.CreateTempSubdirectory("shop");
try
{
    await using Launcher launcher = new($"--ConnectionStrings:Shop=Data Source={Path.Combine(folder.FullName, "shop.db")}");
    WebApplicationBuilder builder = Launcher.CreateFront(args);
    builder.Services.AddHttpForwarder();
    await using WebApplication proxy = builder.Build();

    // Each request goes to the next instance, so nothing is sticky.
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

        await forwarder.SendAsync(http, urls[Interlocked.Increment(ref turn) % urls.Length], client);
    });
    await launcher.RunAsync(proxy);
}
finally
{
    folder.Delete(recursive: true);
}
