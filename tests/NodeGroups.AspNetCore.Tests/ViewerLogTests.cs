using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What the log says about a page without authorization.</summary>
public sealed class ViewerLogTests
{
    [TestCase("Production", "none", 1)]
    [TestCase("Staging", "none", 1)]
    [TestCase("Development", "none", 0)]
    [TestCase("Production", "required", 0)]
    [TestCase("Production", "anonymous", 0)]
    [TestCase("Production", "outer group", 0)]
    [TestCase("Production", "fallback", 0)]
    public async Task Start_should_warn_once_of_a_deployed_page_without_authorization(
        string environment, string authorization, int expected)
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(),
            application =>
            {
                application.Services.GetRequiredService<IHostEnvironment>().EnvironmentName = environment;
                _ = authorization switch
                {
                    "required" => application.MapNodeGroups().RequireAuthorization(),
                    "anonymous" => application.MapNodeGroups().AllowAnonymous(),
                    "outer group" => application.MapGroup("/ops").RequireAuthorization().MapNodeGroups(),
                    _ => application.MapNodeGroups(),
                };
            },
            services => services.AddFakeLogging().AddAuthorization(options => options.FallbackPolicy =
                authorization == "fallback" ? options.DefaultPolicy : null));

        Assert.That(WarningsOf(web, 1601), Has.Length.EqualTo(expected).And.All.Contains("RequireAuthorization"));
    }

    [Test]
    public async Task Only_the_first_refusal_should_be_a_warning_and_name_its_cause()
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(), configure: services => services.AddFakeLogging());
        await PageEndpoints.AskAllAsync(web, "X-Real-IP: 10.0.0.1");

        Assert.That(WarningsOf(web, 1600), Has.Length.EqualTo(1).And.All.Contains("the header X-Real-IP"));
    }

    [Test]
    public async Task Start_should_log_the_exception_of_a_policy_provider()
    {
        IOException failure = new("The store of policies is down.");
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(),
            application =>
            {
                application.Services.GetRequiredService<IHostEnvironment>().EnvironmentName = "Production";
                application.MapNodeGroups();
            },
            services => services.AddFakeLogging().AddAuthorization()
                .AddSingleton<IAuthorizationPolicyProvider>(new FailingPolicies(failure)));

        IEnumerable<FakeLogRecord> lines = web.Services.GetRequiredService<FakeLogCollector>().GetSnapshot();
        Assert.That(lines.Single(static line => line.Id.Id == 1602).Exception, Is.SameAs(failure));
    }

    private static string[] WarningsOf(WebNode web, int eventId) =>
    [
        .. from line in web.Services.GetRequiredService<FakeLogCollector>().GetSnapshot()
           where line.Id.Id == eventId && line.Level == LogLevel.Warning
           select line.Message,
    ];

    private sealed class FailingPolicies(Exception failure) : IAuthorizationPolicyProvider
    {
        public Task<AuthorizationPolicy> GetDefaultPolicyAsync() => throw failure;

        public Task<AuthorizationPolicy?> GetFallbackPolicyAsync() => throw failure;

        public Task<AuthorizationPolicy?> GetPolicyAsync(string policyName) => throw failure;
    }
}
