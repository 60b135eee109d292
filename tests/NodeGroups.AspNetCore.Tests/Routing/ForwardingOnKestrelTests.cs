using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Forwarded requests on a real web server: connections, middleware and shutdowns.</summary>
internal sealed class ForwardingOnKestrelTests
{
    [Test]
    public async Task Socket_should_echo_through_the_entry([Values] bool isHttp2)
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(BuildWithSockets);
        using ClientWebSocket socket = await ConnectAsync(pair, isHttp2);
        byte[] echo = new byte[RoutedApp.BlockBytes];

        await socket.SendAsync(RoutedApp.Block, WebSocketMessageType.Binary, endOfMessage: true, default);

        await WebSocketStream.Create(socket, WebSocketMessageType.Binary).ReadExactlyAsync(echo);
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, default);
        Assert.That(echo, Is.EqualTo(RoutedApp.Block).AsCollection);
        Assert.That((socket.SubProtocol, socket.CloseStatusDescription), Is.EqualTo(("chat", "bye")));
        Assert.That(pair.Holder.Services.GetRequiredService<RoutedApp>().Started, Has.Count.EqualTo(1));
    }

    /// <remarks>Without the cut, the shutdown would outlast the test's time limit.</remarks>
    [Test]
    public async Task Stopping_entry_should_cut_sockets_event_streams_and_long_polls()
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(
            BuildWithSockets,
            static services => services.Configure<Microsoft.Extensions.Hosting.HostOptions>(
                static host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan));
        using ClientWebSocket socket = await ConnectAsync(pair, isHttp2: false);
        using Stream events = await pair.Client.GetStreamAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/events"));
        await using HubConnection hub = new HubConnectionBuilder().WithUrl(
            KestrelPair.UrlOf(pair.Holder, "/hub"),
            HttpTransportType.LongPolling,
            options => options.HttpMessageHandlerFactory = inner => new PollsToEntry(pair, inner)).Build();
        await hub.StartAsync();
        Assert.That(await hub.InvokeAsync<string>(nameof(RoutedApp.NameHub.Name)), Is.EqualTo("holder"));

        await pair.Entry.StopAsync();

        await Assert.ThatAsync(() => socket.ReceiveAsync(new byte[1], default), Throws.TypeOf<WebSocketException>());
        await Assert.ThatAsync(() => events.CopyToAsync(Stream.Null), Throws.InstanceOf<IOException>());
    }

    [Test]
    public async Task Stopping_entry_should_cut_an_event_stream_that_has_sent_nothing_yet()
    {
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using KestrelPair pair = await KestrelPair.StartAsync(
            web => RoutedApp.Map(web).MapGet("/idle", (CancellationToken aborted) =>
            {
                started.SetResult();
                return Task.Delay(Timeout.Infinite, aborted);
            }),
            static services => services.Configure<Microsoft.Extensions.Hosting.HostOptions>(
                static host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan));
        pair.Client.DefaultRequestHeaders.Add("Accept", "text/event-stream");
        Task<HttpResponseMessage> events = pair.Client.GetAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/idle"));
        await started.Task;

        await pair.Entry.StopAsync();

        using HttpResponseMessage response = await events;
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.BadGateway));
    }

    [Test]
    public async Task Request_that_the_application_aborts_should_log_no_warning()
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(
            static web => RoutedApp.Map(web).MapGet("/abort", static (HttpContext http) => http.Abort()));

        await Assert.ThatAsync(
            () => pair.Client.GetAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/abort")),
                Throws.TypeOf<HttpRequestException>());

        Assert.That(pair.Entry.Services.GetFakeLogCollector().GetSnapshot().Select(static entry => entry.Id.Id), Has.No.Member(1850));
    }

    [Test]
    public async Task Lost_key_should_cut_a_hub_connection_on_its_own_instance(
        [Values(HttpTransportType.WebSockets, HttpTransportType.ServerSentEvents)] HttpTransportType transport)
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(
            static web => web.MapHub<RoutedApp.NameHub>("/hub").RouteToHolder("jobs/1"));
        await using HubConnection hub =
            new HubConnectionBuilder().WithUrl(KestrelPair.UrlOf(pair.Holder, "/hub"), transport).Build();
        TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        hub.Closed += _ => Task.FromResult(closed.TrySetResult());
        await hub.StartAsync();

        pair.Holder.Services.GetRequiredService<Routing.RoutingParts>().Holders.Protocol!.Close();

        await Assert.ThatAsync(() => closed.Task, Throws.Nothing);
    }

    [Test]
    public async Task Client_that_closes_its_connection_during_an_upload_should_cause_no_error()
    {
        using SemaphoreSlim steps = new(0);
        await using KestrelPair pair =
            await KestrelPair.StartAsync(web => RoutedApp.Map(web).MapPost("/slow", async (HttpContext http) =>
        {
            http.Response.OnCompleted(() => Task.Run(() => { steps.Release(); }));
            await http.Request.Body.ReadExactlyAsync(new byte[1]);
            steps.Release();
            await http.Request.Body.CopyToAsync(Stream.Null);
        }));

        // The read and the token race, and the read wins once its code is optimized.
        for (int i = 0; i < 500; i++)
        {
            using TcpClient client = new();
            await client.ConnectAsync(IPAddress.Loopback, KestrelPair.UrlOf(pair.Entry, "/").Port);
            await client.GetStream()
                .WriteAsync("POST /jobs/1/slow HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nx"u8.ToArray());
            await steps.WaitAsync();
            client.Client.Shutdown(SocketShutdown.Send);
            await steps.WaitAsync();
        }

        Assert.That(pair.Holder.Services.GetFakeLogCollector().GetSnapshot()
            .Where(static entry => entry.Level == LogLevel.Error), Is.Empty);
    }

    /// <remarks>Without the cut, the shutdown would outlast the test's time limit.</remarks>
    [Test]
    public async Task Stopping_entry_should_cut_a_request_that_its_middleware_cancels()
    {
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using KestrelPair pair = await KestrelPair.StartAsync(
            web =>
            {
                web.Use(async (http, next) =>
                {
                    using CancellationTokenSource either =
                        CancellationTokenSource.CreateLinkedTokenSource(
                            http.RequestAborted, web.Lifetime.ApplicationStopping);
                    http.RequestAborted = either.Token;
                    await next(http);
                });
                web.UseRouting();
                RoutedApp.Map(web).MapGet("/poll", (CancellationToken aborted) =>
                {
                    started.SetResult();
                    return Task.Delay(Timeout.Infinite, aborted);
                });
            },
            static services => services.Configure<Microsoft.Extensions.Hosting.HostOptions>(
                static host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan));
        Task<HttpResponseMessage> poll = pair.Client.GetAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/poll"));
        await started.Task;

        await pair.Entry.StopAsync();

        using HttpResponseMessage response = await poll;
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.BadGateway));
    }

    [Test]
    public async Task Answer_during_an_upload_should_keep_the_connection()
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(static web => RoutedApp.Map(web).MapPost(
            "/first", static async (Stream body) => await body.ReadAsync(new byte[1])));
        using TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, KestrelPair.UrlOf(pair.Entry, "/").Port);
        using StreamReader answers = new(client.GetStream());

        await client.GetStream().WriteAsync("POST /jobs/1/first HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nx"u8.ToArray());
        Assert.That(await answers.ReadLineAsync(), Is.EqualTo("HTTP/1.1 200 OK"));
        await client.GetStream().WriteAsync("yGET /jobs/1/name HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"u8.ToArray());

        Assert.That(await answers.ReadToEndAsync(), Does.Contain("holder"));
    }

    [Test]
    public async Task Authorization_and_rate_limits_should_run_once_on_the_holder_whatever_the_client_sends()
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(
            static web =>
            {
                web.UseRateLimiter();
                RoutedApp.Map(web).MapGet("/private", static () => "secret").RequireRateLimiting("two")
                    .RequireAuthorization(static policy => policy.RequireClaim("operator", "ada"));
            },
            static services => services.AddAuthorization()
                .AddRateLimiter(static limits => limits.AddFixedWindowLimiter("two", static window =>
                    (window.PermitLimit, window.Window) = (2, TimeSpan.FromHours(1))))
                .AddAuthentication("header").AddScheme<HeaderScheme.HeaderOptions, HeaderScheme>("header", null));
        List<int> statuses = [];

        foreach ((string user, WebApplication web) in new[] { ("eve", pair.Entry), ("ada", pair.Entry), ("ada", pair.Holder), ("ada", pair.Entry) })
        {
            using HttpRequestMessage request = new(HttpMethod.Get, KestrelPair.UrlOf(web, "/jobs/1/private"));
            request.Headers.Add("X-Operator", user);
            request.Headers.Add("Cookie", $"NodeGroups.Circuit={pair.Entry.Services.GetRequiredService<INode>().Id}");
            using HttpResponseMessage response = await pair.Client.SendAsync(request);
            statuses.Add((int)response.StatusCode);
        }

        Assert.That(statuses, Is.EqualTo([403, 200, 200, 503]));
    }

    [Test]
    public async Task Normal_end_should_run_the_callbacks_and_not_cancel_the_token()
    {
        TaskCompletionSource<bool> wasAborted = new();
        await using KestrelPair pair = await KestrelPair.StartAsync(web => RoutedApp.Map(web).MapGet("/end", (HttpContext http) =>
        {
            CancellationToken aborted = http.RequestAborted;
            http.Response.OnCompleted(() => Task.FromResult(wasAborted.TrySetResult(aborted.IsCancellationRequested)));
        }));

        await pair.Client.GetStringAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/end"));

        Assert.That(await wasAborted.Task, Is.False);
    }

    [Test]
    public async Task Flush_should_send_the_headers_before_any_data([Values] bool usesWriter)
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(web => RoutedApp.Map(web).MapGet("/quiet", async (HttpContext http) =>
        {
            await (usesWriter ? http.Response.BodyWriter.FlushAsync().AsTask() : http.Response.Body.FlushAsync());
            await Task.Delay(Timeout.Infinite, http.RequestAborted);
        }));

        using HttpResponseMessage response = await pair.Client.GetAsync(
            KestrelPair.UrlOf(pair.Entry, "/jobs/1/quiet", isHttp2: false), HttpCompletionOption.ResponseHeadersRead);

        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK));
    }

    [Test]
    public async Task Holder_should_continue_the_trace_with_its_baggage()
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(static web => RoutedApp.Map(web).MapGet(
            "/trace", static () => $"{Activity.Current?.TraceId} {Activity.Current?.GetBaggageItem("tenant")}"));
        pair.Client.DefaultRequestHeaders.Add("traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
        pair.Client.DefaultRequestHeaders.Add("baggage", "tenant=7");

        string seen = await pair.Client.GetStringAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/trace"));

        Assert.That(seen, Is.EqualTo("0af7651916cd43dd8448eb211c80319c 7"));
    }

    [Test]
    public async Task Trailer_should_fail_with_a_logged_error()
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(static web => RoutedApp.Map(web).MapGet(
            "/trailer", static (HttpResponse response) => response.AppendTrailer("checksum", "1")));

        using HttpResponseMessage response = await pair.Client.GetAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/trailer"));

        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.InternalServerError));
        Assert.That(
            pair.Holder.Services.GetFakeLogCollector().GetSnapshot().Single(static entry => entry.Level == LogLevel.Error).Exception,
            Has.Message.Contains("Trailers are not supported"));
    }

    private static void BuildWithSockets(WebApplication web)
    {
        web.UseWebSockets();
        RoutedApp.Map(web);
    }

    private static async Task<ClientWebSocket> ConnectAsync(KestrelPair pair, bool isHttp2)
    {
        ClientWebSocket socket = new();
        socket.Options.AddSubProtocol("chat");
        socket.Options.HttpVersion = isHttp2 ? HttpVersion.Version20 : HttpVersion.Version11;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        UriBuilder url = new(KestrelPair.UrlOf(pair.Entry, "/jobs/1/socket", isHttp2)) { Scheme = isHttp2 ? "wss" : "ws" };
        await socket.ConnectAsync(url.Uri, pair.Client, default);
        return socket;
    }

    /// <summary>Lets the holder negotiate, and sends the connection's other requests to the entry.</summary>
    private sealed class PollsToEntry(KestrelPair pair, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (!request.RequestUri!.AbsolutePath.EndsWith("negotiate", StringComparison.Ordinal))
            {
                request.RequestUri = KestrelPair.UrlOf(pair.Entry, request.RequestUri.PathAndQuery);
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
