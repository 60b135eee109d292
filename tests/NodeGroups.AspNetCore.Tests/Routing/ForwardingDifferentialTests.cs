using System.Buffers;
using System.Net;
using System.Security.Claims;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>A forwarded request gets the response that Kestrel gives on its holder.</summary>
internal sealed class ForwardingDifferentialTests
{
    private KestrelPair _pair;

    private static IEnumerable<Case> Cases =>
    [
        new("/shop/jobs/1/who?a=%2F+b&c=ü", "holder 192.0.2.7 https shop.test /shop ?a=%2F+b&c=%C3%BC ada")
        {
            Headers = ["X-Forwarded-For: 192.0.2.66, 192.0.2.7", "X-Forwarded-Proto: https", "X-User: ada"],
        },
        new("/jobs/1/who", "holder 127.0.0.1") { Headers = ["X-Original-For: 192.0.2.66", "Forwarded: for=192.0.2.66"] },
        new("/jobs/1/private", "401"),
        new("/jobs/1/private", "200") { Headers = ["X-User: ada"] },
        new("/jobs/1/form", "400") { Body = static () => new FormUrlEncodedContent([new("text", "hi")]) },
        new("/jobs/1/text", "Content-Encoding: gzip") { Headers = ["Accept-Encoding: gzip"] },
        new("/jobs/1/json", "200"),
        new("/jobs/1/file", "206") { Headers = ["Range: bytes=10-70000"] },
        new("/jobs/1/file", "200") { Method = HttpMethod.Head },
        new("/jobs/1/file", "206") { Headers = ["Range: bytes=10-20"] },
        new("/jobs/1/cookies", "Set-Cookie: a=1; path=/,b=2; path=/"),
        new("/jobs/1/status/204", "204"),
        new("/jobs/1/status/404", "error page on holder"),
        new("/jobs/1/throws?late=false", "error page on holder"),
        new("/jobs/1/throws?late=true", "cut"),
        new("/jobs/1/short", "cut"),
        new("/jobs/1/mixed", "123"),
        new("/jobs/1/synchronous?allow=true", "written"),
        new("/jobs/1/synchronous?allow=false", "500"),
        new("/jobs/1/download?blocks=100", "200"),
        new("/jobs/1/upload", "\n100") { Body = static () => CreateBody(100) },
        new("/jobs/1/upload", "\n3") { Body = static () => CreateBody(3), Headers = ["Transfer-Encoding: chunked"] },
        new("/jobs/1/upload", "\n3") { Body = static () => CreateBody(3), Headers = ["X-Before-Routing: buffer"] },
        new("/jobs/1/upload", "\n0") { Body = static () => CreateBody(0) },
        new("/jobs/1/small-upload", "413") { Body = static () => CreateBody(1) },
        new("/jobs/1/large-upload", "200") { Body = static () => CreateBody(700) },
        new("/jobs/1/echo", "200") { Body = static () => new StringContent("read after the response has started") },
    ];

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        EphemeralDataProtectionProvider keyRing = new();
        _pair = await KestrelPair.StartAsync(Build, services => services
            .AddSingleton<IDataProtectionProvider>(keyRing).AddAntiforgery().AddResponseCompression(static options => options.EnableForHttps = true)
            .AddTransient<IStartupFilter, ForwardedHeadersFilter>());
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _pair.DisposeAsync();

    [Test]
    public async Task Forwarded_response_should_equal_the_direct_one([ValueSource(nameof(Cases))] Case request, [Values] bool isHttp2)
    {
        string direct = await SendAsync(_pair.Holder, request, isHttp2);

        string forwarded = await SendAsync(_pair.Entry, request, isHttp2);

        Assert.That(forwarded, Is.EqualTo(direct).And.Contain(request.Expected));
        Assert.That(_pair.Entry.Services.GetRequiredService<RoutedApp>().Started, Is.Empty);
    }

    [Test]
    public async Task Holder_should_see_the_certificate_and_the_protocol_of_the_client() => Assert.That(
        await SendAsync(_pair.Entry, new Case("/jobs/1/who", ""), isHttp2: true), Does.EndWith("CN=ada HTTP/2"));

    [Test]
    public async Task Form_with_a_token_should_be_accepted()
    {
        using HttpResponseMessage page = await _pair.Client.GetAsync(KestrelPair.UrlOf(_pair.Entry, "/jobs/1/token"));
        string token = await page.Content.ReadAsStringAsync();
        Case form = new("/jobs/1/form", "")
        {
            Headers = [$"Cookie: {page.Headers.GetValues("Set-Cookie").Single().Split(';')[0]}"],
            Body = () => new FormUrlEncodedContent([new("text", "hi"), new("__RequestVerificationToken", token)]),
        };

        Assert.That(await SendAsync(_pair.Entry, form, isHttp2: false), Does.StartWith("200").And.EndWith("\nhi"));
    }

    [TestCase("X-Before-Routing: read")]
    [TestCase("Authorization: Negotiate TlRMTVNTUAAB")]
    public async Task Request_that_cannot_be_forwarded_should_get_501(string header)
    {
        Case request = new("/jobs/1/upload", "") { Headers = [header], Body = static () => CreateBody(1) };

        Assert.That(await SendAsync(_pair.Entry, request, isHttp2: false), Does.StartWith("501"));
    }

    private static ByteArrayContent CreateBody(int blocks) =>
        new([.. Enumerable.Repeat(RoutedApp.Block, blocks).SelectMany(static block => block)]);

    private static void Build(WebApplication web)
    {
        web.UseExceptionHandler(new ExceptionHandlerOptions
        {
            ExceptionHandlingPath = "/error",
            StatusCodeSelector = static exception => (exception as BadHttpRequestException)?.StatusCode ?? 500,
        });
        web.UseStatusCodePagesWithReExecute("/error");
        web.Use(RunBeforeRoutingAsync).UseResponseCompression().UsePathBase("/shop").UseRouting();
        web.Use(AuthenticateAsync).UseAntiforgery();
        web.Map("/error", static (INode node) => $"error page on {node.Name}");
        RouteGroupBuilder job = RoutedApp.Map(web);
        job.MapGet("/who", static (HttpContext http, INode node) => string.Join(
            ' ', node.Name, http.Connection.RemoteIpAddress, http.Request.Scheme, http.Request.Host, http.Request.PathBase.Value,
            http.Request.QueryString, http.User.Identity?.Name, http.Connection.ClientCertificate?.Subject, http.Request.Protocol));
        job.MapGet("/private", static (ClaimsPrincipal user) => user.Identity?.Name is null ? Results.Unauthorized() : Results.Ok());
        job.MapGet("/token", static (HttpContext http, IAntiforgery forms) => forms.GetAndStoreTokens(http).RequestToken);
        job.MapPost("/form", static ([FromForm] string text) => text);
        job.MapGet("/text", static () => new string('a', 100_000));
        job.MapGet("/json", static () => Enumerable.Range(0, 50_000));
        job.MapMethods("/file", ["GET", "HEAD"], static () => Results.File(typeof(INode).Assembly.Location, enableRangeProcessing: true));
        job.MapGet("/status/{code}", static (int code) => Results.StatusCode(code));
        job.MapPost("/small-upload", [RequestSizeLimit(1000)] static (Stream body) => body.CopyToAsync(Stream.Null));
        job.MapPost("/large-upload", [DisableRequestSizeLimit] static (Stream body) => body.CopyToAsync(Stream.Null));
        MapUnusualWriters(job);
    }

    private static void MapUnusualWriters(RouteGroupBuilder job)
    {
        job.MapGet("/cookies", static (HttpResponse response) =>
        {
            response.Cookies.Append("a", "1");
            response.Cookies.Append("b", "2");
            response.HttpContext.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = "Baked";
        });
        job.MapGet("/throws", static async (HttpResponse response, bool late) =>
        {
            await (late ? response.WriteAsync("half") : Task.CompletedTask);
            throw new InvalidDataException("It fails on purpose.");
        });
        job.MapGet("/short", static (HttpResponse response) =>
        {
            response.ContentLength = 10;
            return response.WriteAsync("half");
        });
        job.MapGet("/mixed", static async (HttpResponse response) =>
        {
            response.BodyWriter.Write("1"u8);
            await response.Body.WriteAsync("2"u8.ToArray());
            response.BodyWriter.Write("3"u8);
        });
        job.MapGet("/synchronous", static (HttpContext http, bool allow) =>
        {
            http.Features.GetRequiredFeature<IHttpBodyControlFeature>().AllowSynchronousIO = allow;
            http.Response.Body.Write("written"u8);
        });
        job.MapPost("/echo", static async (HttpRequest request, HttpResponse response) =>
        {
            await response.BodyWriter.FlushAsync();
            await request.Body.CopyToAsync(response.Body);
        });
    }

    private static async Task RunBeforeRoutingAsync(HttpContext http, RequestDelegate next)
    {
        http.Response.Headers.Append("X-Early", "once");
        http.Response.OnStarting(() =>
        {
            http.Response.Headers.Append("X-Late", "once");
            return Task.CompletedTask;
        });
        if (http.Request.Headers["X-Before-Routing"] is [string reading])
        {
            if (reading == "buffer")
            {
                http.Request.EnableBuffering();
            }

            await http.Request.Body.CopyToAsync(Stream.Null);
            if (reading == "buffer")
            {
                http.Request.Body.Position = 0;
            }
        }

        await next(http);
    }

    private static Task AuthenticateAsync(HttpContext http, RequestDelegate next)
    {
        if (http.Request.Headers["X-User"] is [string user])
        {
            http.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, user)], "header"));
        }

        return next(http);
    }

    /// <returns>The status, the headers that do not depend on the connection, and the body or its hash.</returns>
    private async Task<string> SendAsync(WebApplication web, Case sent, bool isHttp2)
    {
        HttpMethod method = sent.Method ?? (sent.Body is null ? HttpMethod.Get : HttpMethod.Post);
        using HttpRequestMessage request = new(method, KestrelPair.UrlOf(web, sent.Path, isHttp2)) { Content = sent.Body?.Invoke() };
        request.Version = isHttp2 ? HttpVersion.Version20 : HttpVersion.Version11;
        request.Headers.Host = "shop.test";
        Array.ForEach(sent.Headers, header => request.Headers.Add(header.Split(": ")[0], header.Split(": ")[1]));
        try
        {
            using HttpResponseMessage response = await _pair.Client.SendAsync(request);
            byte[] body = await response.Content.ReadAsByteArrayAsync();
            IEnumerable<string> headers = response.Headers.Concat(response.Content.Headers)
                .Where(static header => header.Key is not ("Date" or "Connection"))
                .Select(static header => $"{header.Key}: {string.Join(',', header.Value)}").Order(StringComparer.Ordinal);
            string text = body.Length < 200 ? await response.Content.ReadAsStringAsync() : Convert.ToHexString(SHA256.HashData(body));
            return string.Join('\n', [$"{(int)response.StatusCode} {response.ReasonPhrase}", .. headers, text]);
        }
        catch (HttpRequestException)
        {
            return "cut";
        }
    }

    /// <param name="Path">The path and the query.</param>
    /// <param name="Expected">A part of the response.</param>
    public sealed record Case(string Path, string Expected)
    {
        public HttpMethod? Method { get; init; }

        public string[] Headers { get; init; } = [];

        public Func<HttpContent>? Body { get; init; }

        public override string ToString() => $"{Method} {Path} {string.Join(' ', Headers)} {Expected.Trim()}";
    }

    /// <summary>Trusts one proxy, as <c>ASPNETCORE_FORWARDEDHEADERS_ENABLED</c> does. It is registered before routing.</summary>
    private sealed class ForwardedHeadersFilter : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
        {
            ForwardedHeadersOptions options = new() { ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto };
            options.KnownIPNetworks.Clear();
            options.KnownProxies.Clear();
            next(application.UseForwardedHeaders(options));
        };
    }
}
