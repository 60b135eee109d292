using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using static NodeGroups.AspNetCore.Tests.PageEndpoints;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Which requests the endpoints of a page without authorization answer in <c>Development</c>.</summary>
public sealed class LocalViewerTests
{
    private WebNode _web = null!;

    [SetUp]
    public async Task StartAsync() => _web = await WebNode.StartAsync(new InMemoryNetwork());

    [TearDown]
    public async Task EndAsync() => await _web.DisposeAsync();

    [TestCase("")]
    [TestCase("Host: LOCALHOST:8080")]
    [TestCase("Host: localhost.")]
    [TestCase("Host: shop.dev.localhost:5000")]
    [TestCase("Host: 127.0.0.2")]
    [TestCase("Host: [::1]:80")]
    [TestCase("Host: localhost:81|Origin: http://localhost:81|Referer: http://localhost:81/cluster")]
    [TestCase("Sec-Fetch-Site: same-origin|Sec-Fetch-Mode: cors|sec-ch-ua-mobile: ?0|Cookie: a=b|Pragma: no-cache")]
    [TestCase("Sec-Fetch-Site: none|DNT: 1|Sec-GPC: 1|Priority: u=0|TE: trailers|Upgrade-Insecure-Requests: 1")]
    [TestCase("User-Agent: curl/8|Accept: */*|Connection: close")]
    [TestCase("traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01")]
    public async Task Client_on_this_machine_should_be_answered(string headers) =>
        Assert.That((await AskAllAsync(_web, headers)).Values, Is.All.EqualTo(HttpStatusCode.OK));

    [TestCase("Host: example.org")]
    [TestCase("Host: notlocalhost")]
    [TestCase("Host: localhost.example.org")]
    [TestCase("Host: 127.0.0.1.example.org")]
    [TestCase("Host: 10.0.0.1")]
    [TestCase("Forwarded: for=10.0.0.1")]
    [TestCase("X-Forwarded-For: 10.0.0.1")]
    [TestCase("X-Forwarded-Proto: https")]
    [TestCase("X-Real-IP: 10.0.0.1")]
    [TestCase("Via: 1.1 Caddy")]
    [TestCase("CF-Connecting-IP: 10.0.0.1")]
    [TestCase("True-Client-IP: 10.0.0.1")]
    [TestCase("CDN-Loop: cloudflare")]
    [TestCase("Tailscale-User-Login: someone")]
    [TestCase("x-envoy-external-address: 10.0.0.1")]
    [TestCase("X-Request-Id: 1")]
    [TestCase("l5d-client-id: web")]
    [TestCase("Name-Of-A-Future-Proxy: 1")]
    public async Task Other_name_or_sign_of_a_proxy_should_be_refused(string headers) =>
        Assert.That((await AskAllAsync(_web, headers)).Values, Is.All.EqualTo(HttpStatusCode.NotFound));

    [TestCase("Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: cors")]
    [TestCase("Sec-Fetch-Site: same-site|Sec-Fetch-Mode: no-cors")]
    [TestCase("Origin: https://example.org")]
    [TestCase("Origin: null")]
    [TestCase("Host: localhost:5000|Origin: http://localhost:3000")]
    public async Task Script_of_another_site_should_be_refused(string headers) =>
        Assert.That((await AskAllAsync(_web, headers)).Values, Is.All.EqualTo(HttpStatusCode.NotFound));

    [TestCase("Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate")]
    [TestCase("Referer: https://example.org/")]
    public async Task Link_on_another_site_should_lead_to_the_page_only(string headers)
    {
        Dictionary<string, HttpStatusCode> answers = await AskAllAsync(_web, headers);

        Assert.That(answers.Remove(Page, out HttpStatusCode page) ? page : default, Is.EqualTo(HttpStatusCode.OK));
        Assert.That(answers.Values, Is.All.EqualTo(HttpStatusCode.NotFound));
    }

    [Test]
    public async Task Version_that_only_proxies_use_should_be_refused() => Assert.That(
        (await AskAllAsync(_web, version: HttpVersion.Version10)).Values, Is.All.EqualTo(HttpStatusCode.NotFound));

    [Test]
    public async Task Client_with_http_2_should_be_answered()
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(),
            configure: services => services.Configure<KestrelServerOptions>(
                kestrel => kestrel.ConfigureEndpointDefaults(listen => listen.Protocols = HttpProtocols.Http2)));

        Assert.That(
            (await AskAllAsync(web, version: HttpVersion.Version20)).Values, Is.All.EqualTo(HttpStatusCode.OK));
    }

    [TestCase("10.0.0.1", HttpStatusCode.NotFound)]
    [TestCase("::ffff:10.0.0.1", HttpStatusCode.NotFound)]
    [TestCase(null, HttpStatusCode.NotFound)]
    [TestCase("::1", HttpStatusCode.OK)]
    [TestCase("::ffff:127.0.0.2", HttpStatusCode.OK)]
    public async Task Address_of_the_client_should_be_loopback(string? address, HttpStatusCode expected)
    {
        await using WebNode web = await WebNode.StartAsync(new InMemoryNetwork(), application =>
        {
            application.Use((http, next) =>
            {
                http.Connection.RemoteIpAddress = address is null ? null : IPAddress.Parse(address);
                return next(http);
            });
            application.MapNodeGroups();
        });

        Assert.That((await AskAllAsync(web)).Values, Is.All.EqualTo(expected));
    }

    [Test]
    public async Task Proxy_should_be_noticed_after_the_application_has_consumed_its_header()
    {
        await using WebNode web = await WebNode.StartAsync(new InMemoryNetwork(), application =>
        {
            application.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedFor });
            application.MapNodeGroups();
        });

        Assert.That(
            (await AskAllAsync(web, "X-Forwarded-For: 127.0.0.1")).Values, Is.All.EqualTo(HttpStatusCode.NotFound));
    }

    [TestCase("")]
    [TestCase("proxy_set_header X-Real-IP $remote_addr;")]
    [TestCase("proxy_http_version 1.1; proxy_set_header Host $host; proxy_set_header X-Real-IP $remote_addr;")]
    [TestCase("proxy_http_version 1.1; proxy_set_header X-Client $remote_addr;")]
    [Category("Slow")]
    public async Task Nginx_should_reach_only_a_page_that_the_application_opens(string settings)
    {
        await using WebNode open = await WebNode.StartAsync(
            new InMemoryNetwork(), application => application.MapNodeGroups().AllowAnonymous());
        await using Nginx toLocal = await StartNginxAsync(_web);
        await using Nginx toOpen = await StartNginxAsync(open);

        Assert.That((await AskAllAsync(_web, proxy: toLocal.Address)).Values, Is.All.EqualTo(HttpStatusCode.NotFound));
        Assert.That((await AskAllAsync(open, proxy: toOpen.Address)).Values, Is.All.EqualTo(HttpStatusCode.OK));

        Task<Nginx> StartNginxAsync(WebNode web) =>
            Nginx.StartAsync($"location / {{ proxy_pass http://{web.Client.BaseAddress!.Authority}; {settings} }}");
    }
}
