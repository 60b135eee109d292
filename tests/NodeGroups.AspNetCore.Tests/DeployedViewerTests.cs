using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using static NodeGroups.AspNetCore.Tests.PageEndpoints;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Outside <c>Development</c>, the endpoints of a page without authorization answer no request.</summary>
[TestFixture("Production")]
[TestFixture("Staging")]
[TestFixture("Test")]
public sealed class DeployedViewerTests(string environment)
{
    [TestCase("")]
    [TestCase("Host: localhost|Sec-Fetch-Site: none|Sec-Fetch-Mode: navigate")]
    [TestCase("Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate")]
    public async Task Client_on_this_machine_should_be_refused(string headers)
    {
        await using WebNode web = await WebNode.StartAsync(new InMemoryNetwork(), environment: environment);

        Assert.That((await AskAllAsync(web, headers)).Values, Is.All.EqualTo(HttpStatusCode.NotFound));
    }

    [Test]
    public async Task Policy_that_the_page_does_not_require_should_not_open_it()
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(),
            configure: services => services.AddAuthorizationBuilder()
                .AddPolicy("operators", policy => policy.RequireAssertion(static _ => true)),
            environment: environment);

        Assert.That((await AskAllAsync(web)).Values, Is.All.EqualTo(HttpStatusCode.NotFound));
    }

    /// <summary>With these settings, nginx's requests look like those of a local client.</summary>
    [Test]
    [Category("Slow")]
    public async Task Plain_nginx_with_http_1_1_should_reach_only_a_page_that_the_application_opens()
    {
        await using WebNode closed = await WebNode.StartAsync(new InMemoryNetwork(), environment: environment);
        await using WebNode open = await WebNode.StartAsync(
            new InMemoryNetwork(),
            application => application.MapNodeGroups().AllowAnonymous(),
            environment: environment);

        Assert.That(await AskThroughNginxAsync(closed), Is.All.EqualTo(HttpStatusCode.NotFound));
        Assert.That(await AskThroughNginxAsync(open), Is.All.EqualTo(HttpStatusCode.OK));
    }

    private static async Task<IEnumerable<HttpStatusCode>> AskThroughNginxAsync(WebNode web)
    {
        await using Nginx nginx = await Nginx.StartAsync(
            $"location / {{ proxy_pass http://{web.Client.BaseAddress!.Authority}; proxy_http_version 1.1; }}");
        return (await AskAllAsync(web, "Host: example.org", nginx.Address)).Values;
    }
}
