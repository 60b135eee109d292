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

    [TestCase("0 0 9 ? * 2-6", "MON-FRI")]
    [TestCase("0 0 15 ? * 1", "MON-FRI")]
    [TestCase("0 15 10 ? * 6#3", "FRI#3")]
    [TestCase("0 15 10 ? * 6L", "FRIL")]
    [TestCase("0 6 1 * 2", "one job for each")]
    [TestCase("0 2 1,15 * MON", "one job for each")]
    [TestCase("0 2 */2 * MON", "one job for each")]
    [TestCase("0 12 * * ? *", "Remove the year")]
    [TestCase("0 18 ? * 2-6 *", "Remove the year")]
    [TestCase("0 0 12 1/1 * ? *", "'0 0 12 1/1 * ?'")]
    public void Expression_of_another_scheduler_should_be_refused_with_a_clear_form(string expression, string advice) =>
        Assert.That(
            () => Add(new ServiceCollection(), "nightly", expression),
            Throws.ArgumentException.With.Message.Contains(advice));

    [TestCase("0 9 * * 1-5")]
    [TestCase("0 0 9 * * 1-5")]
    [TestCase("0 5 1-7 * 2")]
    [TestCase("0 0 9 ? * MON-FRI")]
    [TestCase("0 15 10 ? * FRI#3")]
    [TestCase("0 15 10 ? * FRIL")]
    [TestCase("0 6 * * TUE#1")]
    [TestCase("0 9 ? * MON-FRI")]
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
