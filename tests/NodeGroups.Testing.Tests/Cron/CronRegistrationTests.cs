using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>Mistakes in the registration of a cron job fail the startup.</summary>
internal sealed class CronRegistrationTests
{
    [TestCase("")]
    [TestCase("0 2 * *")]
    [TestCase("0 25 * * *")]
    [TestCase("0 0 2 * * ? 2030")]
    [TestCase("H 2 * * *")]
    [TestCase("0 0 30 2 *")]
    [TestCase("every night")]
    public void Invalid_expression_should_be_named_with_its_job(string expression) => Assert.That(
        () => Add(new ServiceCollection(), "nightly", expression),
        Throws.ArgumentException.With.Message.Contains("'nightly'").And.Message.Contains($"'{expression}'"));

    [TestCase("0 2 * * *")]
    [TestCase(" 0  2\t* * MON-FRI\r\n")]
    [TestCase("*/5 * * * * *")]
    [TestCase("0 0 2 * * ?")]
    [TestCase("0 0 29 2 *")]
    [TestCase("@daily")]
    public void Usual_expression_should_be_accepted(string expression) =>
        Assert.That(() => Add(new ServiceCollection(), "nightly", expression), Throws.Nothing);

    [TestCase("")]
    [TestCase("nightly report")]
    public void Invalid_name_should_be_refused(string name) => Assert.That(
        () => Add(new ServiceCollection(), name), Throws.ArgumentException.With.Property("ParamName").EqualTo("name"));

    [Test]
    public void Name_should_be_refused_a_second_time()
    {
        IServiceCollection services = Add(Add(new ServiceCollection(), "nightly"), "weekly");

        Assert.That(() => Add(services, "nightly"), Throws.InvalidOperationException.With.Message.Contains("'nightly'"));
    }

    [TestCase("node", "AddNodeGroups")]
    [TestCase("service", nameof(CronApplication.Job))]
    [TestCase("options", "MinimumMembers")]
    public async Task Startup_should_name_what_is_wrong(string wrong, string expected)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        Add(builder.Services, "nightly", options: new OwnerOptions { MinimumMembers = wrong == "options" ? 0 : 1 });
        if (wrong != "node")
        {
            builder.Services.AddNodeGroups(static options => options.TransportFactory = new InMemoryNetwork());
        }

        if (wrong != "service")
        {
            builder.Services.AddScoped<CronApplication.Job>();
        }

        using IHost host = builder.Build();

        await Assert.ThatAsync(() => host.StartAsync(), Throws.Exception.With.Message.Contains(expected));
    }

    private static IServiceCollection Add(
        IServiceCollection services, string name, string expression = "0 2 * * *", OwnerOptions? options = null) =>
        services.AddNodeGroupsCronJob(
            name, expression, TimeZoneInfo.Utc, static (CronApplication.Job _, DateTimeOffset _, CancellationToken _) => Task.CompletedTask, options);
}
