using System.Net;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Who may see the cluster if the application decides.</summary>
[TestFixture("Production")]
[TestFixture("Staging")]
[TestFixture("Development")]
public sealed class ViewerTests(string environment)
{
    [Test]
    public async Task Application_should_open_the_page_to_all()
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(),
            application => application.MapNodeGroups().AllowAnonymous(),
            environment: environment);

        Assert.That(await AskAsync(web, "X-Forwarded-For: 10.0.0.1"), Is.EqualTo(HttpStatusCode.OK));
    }

    [TestCase("yes", HttpStatusCode.OK)]
    [TestCase("no", HttpStatusCode.Forbidden)]
    public async Task Policy_of_the_application_should_decide(string answer, HttpStatusCode expected)
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(),
            application =>
            {
                application.UseAuthentication();
                application.UseAuthorization();
                application.MapNodeGroups().RequireAuthorization("operators");
            },
            services =>
            {
                services.AddAuthentication("test").AddScheme<HeaderScheme.HeaderOptions, HeaderScheme>("test", null);
                services.AddAuthorization(options => options.AddPolicy(
                    "operators", policy => policy.RequireClaim("operator", "yes")));
            },
            environment: environment);

        Assert.That(await AskAsync(web, $"X-Operator: {answer}"), Is.EqualTo(expected));
    }

    [TestCase("yes", HttpStatusCode.OK)]
    [TestCase("no", HttpStatusCode.Forbidden)]
    public async Task Policy_of_an_outer_group_should_decide(string answer, HttpStatusCode expected)
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(),
            application => application.MapGroup("")
                .RequireAuthorization(policy => policy.RequireClaim("operator", "yes"))
                .MapNodeGroups(),
            services => services.AddAuthorization()
                .AddAuthentication("test").AddScheme<HeaderScheme.HeaderOptions, HeaderScheme>("test", null),
            environment: environment);

        Assert.That(await AskAsync(web, $"X-Operator: {answer}"), Is.EqualTo(expected));
    }

    [Test]
    public async Task Fallback_policy_should_decide_where_the_page_has_none()
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(),
            application =>
            {
                application.UseAuthentication();
                application.UseAuthorization();
                application.MapNodeGroups();
            },
            services =>
            {
                services.AddAuthentication("test").AddScheme<HeaderScheme.HeaderOptions, HeaderScheme>("test", null);
                services.AddAuthorization(options => options.FallbackPolicy =
                    new AuthorizationPolicyBuilder().RequireClaim("operator", "yes").Build());
            },
            environment: environment);

        Assert.That(await AskAsync(web, "X-Operator: yes|Host: example.org"), Is.EqualTo(HttpStatusCode.OK));
        Assert.That(await AskAsync(web, "X-Operator: no"), Is.EqualTo(HttpStatusCode.Forbidden));
    }

    /// <summary>Returns the status with which all endpoints answer.</summary>
    private static async Task<HttpStatusCode> AskAsync(WebNode web, string headers) =>
        (await PageEndpoints.AskAllAsync(web, headers)).Values.Distinct().Single();
}
