using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What the log says about a page without authorization.</summary>
public sealed class ViewerLogTests
{
    [TestCase("Production", "")]
    [TestCase("Staging", "")]
    [TestCase("Production", "X-Real-IP: 10.0.0.1")]
    public async Task First_refusal_outside_development_should_name_the_environment_and_the_line_to_add(
        string environment, string headers)
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(), configure: services => services.AddFakeLogging(), environment: environment);
        await PageEndpoints.AskAllAsync(web, headers);

        Assert.That(
            WarningsOf(web, 1600),
            Has.Length.EqualTo(1)
                .And.All.Contains($"no authorization, and the environment is {environment} instead of Development")
                .And.All.Contains("MapNodeGroups().RequireAuthorization(...)")
                .And.All.Contains("MapNodeGroups().AllowAnonymous()"));
    }

    [Test]
    public async Task Page_should_log_nothing_before_a_request()
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(), configure: services => services.AddFakeLogging(), environment: "Production");

        IEnumerable<FakeLogRecord> lines = web.Services.GetRequiredService<FakeLogCollector>().GetSnapshot();
        Assert.That(lines.Where(static line => line.Category == "NodeGroups.Page"), Is.Empty);
    }

    [Test]
    public async Task Only_the_first_refusal_should_be_a_warning_and_name_its_cause()
    {
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(), configure: services => services.AddFakeLogging());
        await PageEndpoints.AskAllAsync(web, "X-Real-IP: 10.0.0.1");

        Assert.That(WarningsOf(web, 1600), Has.Length.EqualTo(1).And.All.Contains("the header X-Real-IP"));
    }

    private static string[] WarningsOf(WebNode web, int eventId) =>
    [
        .. from line in web.Services.GetRequiredService<FakeLogCollector>().GetSnapshot()
           where line.Id.Id == eventId && line.Level == LogLevel.Warning
           select line.Message,
    ];
}
