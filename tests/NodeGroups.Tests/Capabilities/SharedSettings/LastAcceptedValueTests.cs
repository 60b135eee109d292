using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using NodeGroups.Values;
using static NodeGroups.Tests.SharedApplication;

namespace NodeGroups.Tests;

/// <summary>Beside a refused value, an instance that starts has the same settings as those that run.</summary>
internal sealed class LastAcceptedValueTests
{
    /// <summary>A write without a value is a removal.</summary>
    [TestCase("Max=100 Max=0", 1, 100)]
    [TestCase("Max=100 Max=0 Max=-1", 1, 100)]
    [TestCase("Max=100 Max=0 Max Max=0", 1, 10)]
    [TestCase("Max=100 Min=50 Max", 50, 100)]
    [TestCase("Max=100 Min=50 Max=20", 50, 100)]
    [TestCase("Min=5 Max=3 Min=6", 6, 10)]
    [TestCase("Min=50 Max=60 Max=20", 50, 60)]
    public async Task Instance_that_starts_should_agree(string writes, int min, int max)
    {
        await using SharingFarm farm = new(AddLimits);
        await farm.StartAsync();
        foreach (string[] write in writes.Split(' ').Select(text => text.Split('=')))
        {
            await farm.SetAsync($"Limits:{write[0]}", write.ElementAtOrDefault(1));
        }

        Assert.That(RangeOf(await farm.StartAsync()), Is.EqualTo((min, max)));
        await farm.SettleAsync();
        Assert.That(farm.Instances.Select(RangeOf), Is.All.EqualTo((min, max)));
    }

    [Test]
    public async Task Last_accepted_value_should_outlast_a_wrong_write_that_no_instance_has_judged()
    {
        await using SharingFarm earlier = new(AddLimits);
        ValueCopy stored = SharingFarm.CopyOf(await earlier.StartAsync());
        await earlier.SetAsync("Limits:Max", "100");
        await earlier.SetAsync("Limits:Max", "0");
        ValueEntry refused = stored.ReadMap(SharedConfiguration.Map.Name).Single();
        ValueEntry unjudged = new(refused.Key, refused.Stamp + 1, refused.Writer, "-1"u8.ToArray());
        await using SharingFarm later = new(AddLimits);
        IServiceProvider instance = await later.StartAsync();

        SharingFarm.CopyOf(instance).Merge([.. stored.ReadMap(SettingFallback.Map), unjudged]);
        await later.SettleAsync();

        Assert.That(RangeOf(instance), Is.EqualTo((1, 100)));
    }

    [Test]
    public async Task Key_and_value_of_the_greatest_size_should_be_kept()
    {
        string key = "Limits:".PadRight(ValueLimits.KeyBytes, 'k');
        string text = new('v', ValueLimits.ValueBytes - 2);
        await using SharingFarm farm = new(AddLimits);
        await farm.StartAsync();
        await farm.SetAsync(key, $"\"{text}\"");
        await farm.SetAsync(key, $$"""{ "{{new string(':', 1000)}}": "too deep" }""");

        Assert.That((await farm.StartAsync()).GetRequiredService<IConfiguration>()[key], Is.EqualTo(text));
    }

    [Test]
    public async Task Value_that_a_listener_refuses_should_stay_out_of_an_instance_that_starts()
    {
        await using SharingFarm farm = new(AddLimits);
        (await farm.StartAsync()).GetRequiredService<IOptionsMonitor<Limits>>()
            .OnChange(limits => ArgumentOutOfRangeException.ThrowIfEqual(limits.Max, 13));
        await farm.SetAsync("Limits:Max", "100");
        await farm.SetAsync("Limits:Max", "13");

        await farm.StartAsync();
        await farm.StartAsync(builder => builder.Environment.ApplicationName = "Another");
        await farm.SetAsync("Limits:Min", "2");

        Assert.That(farm.Instances.Select(RangeOf), Is.EqualTo([(2, 100), (2, 100), (2, 13)]));
    }

    [Test]
    public async Task Each_application_should_keep_its_own_last_value()
    {
        await using SharingFarm farm = new(AddLimits);
        await farm.StartAsync();
        await farm.StartAsync(BeStrict);
        await farm.SetAsync("Limits:Max", "20");
        await farm.SetAsync("Limits:Max", "100");
        await farm.SetAsync("Limits:Max", "0");

        await farm.StartAsync();
        await farm.StartAsync(BeStrict);

        Assert.That(farm.Instances.Select(one => RangeOf(one).Max), Is.EqualTo([100, 20, 100, 20]));

        static void BeStrict(HostApplicationBuilder builder) =>
            builder.Services.AddOptions<Limits>().Validate(limits => limits.Max < 50);
    }

    [Test]
    public async Task Fallback_should_stay_for_one_application_when_another_withdraws_its_refusal()
    {
        await using SharingFarm farm = new(AddLimits);
        await farm.StartAsync();
        await farm.StartAsync(BeStrict);
        await farm.SetAsync("Limits:Min", "5");
        await farm.SetAsync("Limits:Min", "50");
        await farm.SetAsync("Limits:Max", "100");

        await farm.StartAsync(BeStrict);
        Assert.That(farm.Instances.Select(RangeOf), Is.EqualTo([(50, 100), (5, 100), (5, 100)]));

        static void BeStrict(HostApplicationBuilder builder) =>
            builder.Services.AddOptions<Limits>().Validate(limits => limits.Min < 30);
    }

    [Test]
    public async Task Instance_should_not_return_to_a_value_that_only_another_application_accepts()
    {
        await using SharingFarm farm = new(AddLimits);
        await farm.StartAsync(builder => builder.Services.AddOptions<Limits>().Validate(limits => limits.Max != 20));
        await farm.StartAsync(builder => builder.Services.AddOptions<Limits>().Validate(limits => limits.Max < 50));
        await farm.SetAsync("Limits:Max", "20");
        await farm.SetAsync("Limits:Max", "100");

        await farm.SetAsync("Limits:Min", "500");

        Assert.That(farm.Instances.Select(RangeOf), Is.EqualTo([(1, 100), (1, 20)]));
    }

    [Test]
    public async Task Earlier_of_two_writes_that_exclude_each_other_should_win_everywhere()
    {
        await using SharingFarm farm = new(AddLimits);
        IServiceProvider first = await farm.StartAsync();
        IServiceProvider second = await farm.StartAsync();

        await farm.WriteAtAsync(first, "Limits:Min", "8");
        await farm.WriteAtAsync(second, "Limits:Max", "5");
        await farm.SettleAsync();
        await farm.StartAsync();

        Assert.That(farm.Instances.Select(RangeOf), Is.All.EqualTo((8, 10)));
    }

    [TestCase("Limits:Max", "50")]
    [TestCase("Limits:Max", null)]
    [TestCase("Limits:Min", "0")]
    public async Task Fallback_should_have_its_stored_form_until_the_refusal_ends(string key, string? correction)
    {
        await using SharingFarm farm = new(AddLimits);
        ValueCopy copy = SharingFarm.CopyOf(await farm.StartAsync());
        await farm.SetAsync("Limits:Max", "100");
        await farm.SetAsync("Limits:Max", "0");

        ValueEntry fallback = copy.ReadMap("nodegroups.configuration.fallbacks").Single();
        Assert.That(fallback.Key.Key, Is.EqualTo("711c240d90ec6ddf-7d00000-3e80000-1-0"));
        Assert.That(fallback.Value, Is.EqualTo("100"u8.ToArray()));

        await farm.SetAsync(key, correction);
        Assert.That(copy.ReadMap(fallback.Key.Map), Is.Empty);
    }

    private static void AddLimits(HostApplicationBuilder builder)
    {
        builder.Configuration.AddInMemoryCollection([new("Limits:Min", "1"), new("Limits:Max", "10")]);
        builder.AddSharedConfiguration("Limits");
        builder.Services.AddOptions<Limits>().BindConfiguration("Limits").Validate(limits => limits.Min <= limits.Max);
    }

    private static (int Min, int Max) RangeOf(IServiceProvider instance)
    {
        Limits limits = instance.GetRequiredService<IOptionsMonitor<Limits>>().CurrentValue;
        return (limits.Min, limits.Max);
    }
}
