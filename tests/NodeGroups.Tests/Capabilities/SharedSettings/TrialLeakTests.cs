using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using static NodeGroups.Tests.SharedApplication;

namespace NodeGroups.Tests;

/// <summary>No singleton keeps a value that was only on trial.</summary>
internal sealed class TrialLeakTests
{
    [Test]
    public async Task Value_that_breaks_dependent_options_should_be_refused(
        [Values] bool usesMonitor, [Values] bool wasRead)
    {
        await using SharedApplication application = new();
        OptionsBuilder<Pool> pool = AddPool(application).Validate(one => one.Size > 0);
        _ = usesMonitor
            ? pool.Configure<IOptionsMonitor<Limits>>((one, limits) => one.Size = limits.CurrentValue.Max)
            : pool.Configure<IOptions<Limits>>((one, limits) => one.Size = limits.Value.Max);
        await application.StartAsync();
        if (wasRead)
        {
            Assert.That(SizeOf(application), Is.EqualTo(10));
        }

        await application.SetAsync("Limits:Max", "0");

        Assert.That((application.Report.RejectedSettings, SizeOf(application)), Is.EqualTo((1, 10)));
    }

    [TestCase("0", 10)]
    [TestCase("20", 20)]
    public async Task Options_that_a_validation_reads_should_get_only_an_accepted_value(string max, int expected)
    {
        await using SharedApplication application = new();
        AddPool(application).Validate<IOptions<Limits>>((_, limits) => limits.Value.Max > 0);

        await application.StartAsync(("Limits:Max", max));

        Assert.That(application.Services.GetRequiredService<IOptions<Limits>>().Value.Max, Is.EqualTo(expected));
    }

    [Test]
    public async Task Value_should_also_fit_what_options_have_kept()
    {
        await using SharedApplication application = new();
        AddPool(application).Validate<IOptions<Limits>>((pool, limits) => pool.Size <= limits.Value.Max);
        await application.StartAsync();
        Assert.That(SizeOf(application), Is.Zero);

        await application.SetAsync("Limits:Max", "100");
        await application.SetAsync("Limits:Pool:Size", "50");

        Assert.That((application.Report.RejectedSettings, SizeOf(application)), Is.EqualTo((1, 0)));
    }

    [Test]
    public async Task Service_that_options_need_should_not_be_created_with_a_refused_value()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        application.Builder.Services.AddSingleton(
            _ => new Pool { Size = application.Configuration.GetValue<int>("Limits:Max") });
        AddPool(application).Configure<Pool>((pool, service) => pool.Size = service.Size);

        await application.StartAsync(("Limits:Max", "0"));

        Assert.That(application.Services.GetRequiredService<Pool>().Size, Is.EqualTo(10));
    }

    private static OptionsBuilder<Pool> AddPool(SharedApplication application)
    {
        application.Builder.Services.AddOptions<Limits>().BindConfiguration("Limits");
        return application.Builder.Services.AddOptions<Pool>().BindConfiguration("Limits:Pool");
    }

    private static int SizeOf(SharedApplication application) =>
        application.Services.GetRequiredService<IOptionsFactory<Pool>>().Create(Options.DefaultName).Size;

    internal sealed class Pool
    {
        public int Size { get; set; }
    }
}
