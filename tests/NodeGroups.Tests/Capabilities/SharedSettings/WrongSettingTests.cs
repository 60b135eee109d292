using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;
using NodeGroups.Values;
using static NodeGroups.Tests.SharedApplication;

namespace NodeGroups.Tests;

/// <summary>A mistyped setting stops no instance.</summary>
internal sealed class WrongSettingTests
{
    [TestCase("\"abc\"", "Int32")]
    [TestCase("0", "Min is above Max.")]
    [TestCase("{ not JSON", "Json")]
    [TestCase("\"\\ud800\"", "InvalidOperationException")]
    public async Task Wrong_value_should_be_left_out_until_it_is_corrected(string json, string reason)
    {
        await using SharedApplication application = new();
        application.AddLimits();
        await application.StartAsync();
        await application.ReceiveAsync(("Limits:Max", "100", 1));

        await application.ReceiveAsync(("Limits:Max", json, 2), ("Limits:Unit", "\"kg\"", 3));
        Assert.That((application.Current.Max, application.Current.Unit), Is.EqualTo((100, "kg")));
        Assert.That(await application.ReadLogAsync(1740), Has.Length.EqualTo(1).And.All.Contains(reason));
        Assert.That(application.Report.RejectedSettings, Is.EqualTo(1));

        await application.SetAsync("Limits:Max", "200");
        Assert.That((application.Current.Max, application.Report.RejectedSettings), Is.EqualTo((200, 0)));
        Assert.That(application.Report.RefusedFor(ValueRefusal.Setting), Is.EqualTo(1));
    }

    [Test]
    public async Task Instance_should_start_beside_a_wrong_value([Values] bool validatesOnStart)
    {
        await using SharedApplication application = new();
        OptionsBuilder<Limits> limits = application.AddLimits();
        if (validatesOnStart)
        {
            limits.ValidateOnStart();
        }

        application.Builder.Services.AddHostedService<Reader>();

        await application.StartAsync(("Limits:Max", "\"abc\""), ("Limits:Min", "5"));

        Assert.That(application.Services.GetServices<IHostedService>().OfType<Reader>().Single().Max, Is.EqualTo(10));
        Assert.That((application.Current.Min, application.Report.RejectedSettings), Is.EqualTo((5, 1)));

        await application.SetAsync("Limits:Max", null);
        Assert.That(application.Report.RejectedSettings, Is.Zero);
    }

    [Test]
    public async Task Instance_without_valid_defaults_should_start_beside_a_wrong_value()
    {
        await using SharedApplication application = new();
        application.AddLimits().Validate(limits => limits.Unit is not null, "The unit is missing.");

        await application.StartAsync(("Limits:Max", "0"), ("Limits:Unit", "\"kg\""));

        Assert.That((application.Current.Max, application.Current.Unit), Is.EqualTo((10, "kg")));
    }

    [Test]
    public async Task Other_threads_should_never_see_a_wrong_value()
    {
        await using SharedApplication application = new();
        string? seenMeanwhile = null;
        application.AddLimits().PostConfigure(limits =>
        {
            if (limits.Max == 0)
            {
                Thread request = new(() => seenMeanwhile = application.Configuration["Limits:Max"]);
                request.Start();
                request.Join();
            }
        });

        await application.StartAsync(("Limits:Max", "0"));

        Assert.That(seenMeanwhile, Is.EqualTo("10"));
    }

    [Test]
    public async Task Monitor_that_other_options_read_should_not_keep_a_wrong_value()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        application.Builder.Services.AddOptions<List<int>>().BindConfiguration("Maxima")
            .Configure<IOptionsMonitor<Limits>>((maxima, limits) => maxima.Add(limits.CurrentValue.Max));

        await application.StartAsync(("Limits:Max", "\"abc\""));

        Assert.That(application.Current.Max, Is.EqualTo(10));
    }

    [Test]
    public async Task Named_options_should_be_protected()
    {
        await using SharedApplication application = new();
        application.Builder.Services.Configure<Limits>("eu", application.Configuration.GetSection("Limits:Eu"));

        await application.StartAsync(("Limits:Eu:Max", "\"abc\""), ("Limits:Eu:Min", "5"));

        Limits limits = application.Services.GetRequiredService<IOptionsMonitor<Limits>>().Get("eu");
        Assert.That((limits.Min, limits.Max), Is.EqualTo((5, 0)));
    }

    [Test]
    public async Task Change_should_apply_once_another_has_made_it_valid()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        await application.StartAsync();

        await application.SetAsync("Limits:Min", "50");
        Assert.That(application.Current.Min, Is.EqualTo(1));

        await application.SetAsync("Limits:Max", "60");
        Assert.That((application.Current.Min, application.Current.Max), Is.EqualTo((50, 60)));

        await application.SetAsync("Limits:Max", null);
        Assert.That((application.Current.Max, application.Report.RejectedSettings), Is.EqualTo((60, 1)));
        Assert.That(await application.ReadLogAsync(1740), Has.One.Contains("removal"));

        await application.SetAsync("Limits:Min", null);
        Assert.That((application.Current.Min, application.Current.Max), Is.EqualTo((1, 10)));
    }

    [Test]
    public async Task Changes_that_need_each_other_should_apply_beside_a_wrong_one()
    {
        await using SharedApplication application = new();
        application.AddLimits().Validate(limits => limits.Max - limits.Min == 9 && limits.Unit is null);
        await application.StartAsync();

        await application.ReceiveAsync(("Limits:Min", "11", 1), ("Limits:Unit", "\"kg\"", 2), ("Limits:Max", "20", 3));

        Assert.That((application.Current.Min, application.Current.Max), Is.EqualTo((11, 20)));
        Assert.That(application.Report.RejectedSettings, Is.EqualTo(1));
    }

    [Test]
    public async Task One_wrong_value_among_many_should_need_few_attempts()
    {
        await using SharedApplication application = new();
        int attempts = 0;
        application.Builder.Services.Configure<Limits>(_ => attempts++);
        application.AddLimits();

        await application.StartAsync(
            [("Limits:Max", "\"abc\""), .. Enumerable.Range(0, 500).Select(i => ($"Limits:Other:{i}", "1"))]);

        Assert.That(attempts, Is.LessThan(50));
        Assert.That(application.Configuration.GetSection("Limits:Other").GetChildren().Count(), Is.EqualTo(500));
    }

    [Test]
    public async Task Options_that_always_fail_should_neither_keep_settings_out_nor_let_wrong_ones_in(
        [Values] bool isReasonSteady)
    {
        await using SharedApplication application = new();
        int failures = 0;
        application.Builder.Services.AddOptions<Limits>("broken").BindConfiguration("Broken")
            .Configure(_ => throw new InvalidOperationException($"Failure {(isReasonSteady ? 0 : failures++)}"));
        application.AddLimits();

        await application.StartAsync(("Limits:Max", "\"abc\""), ("Limits:Min", "5"));

        Assert.That((application.Current.Min, application.Current.Max), Is.EqualTo((5, 10)));
    }

    [Test]
    public async Task Value_that_a_listener_refuses_should_be_taken_back_and_not_shown_again()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        await application.StartAsync();
        int refusals = 0;
        application.Services.GetRequiredService<IOptionsMonitor<Limits>>().OnChange(limits =>
        {
            if (limits.Max == 13)
            {
                refusals++;
                throw new InvalidOperationException("Not\n13.");
            }
        });

        await application.ReceiveAsync(("Limits:Max", "13", 1), ("Limits:Min", "5", 2));
        Assert.That((application.Current.Min, application.Current.Max), Is.EqualTo((5, 10)));
        Assert.That(await application.ReadLogAsync(1740), Has.Length.EqualTo(1).And.All.Contains("Not\ufffd13."));

        int before = refusals;
        await application.SetAsync("Limits:Min", "6");
        Assert.That((application.Current.Min, refusals), Is.EqualTo((6, before)));
    }

    [Test]
    public async Task Listener_that_always_throws_should_not_keep_settings_out()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        await application.StartAsync();
        application.Services.GetRequiredService<IOptionsMonitor<Limits>>()
            .OnChange(_ => throw new InvalidOperationException("Always."));

        await application.SetAsync("Limits:Max", "100");

        Assert.That((application.Current.Max, application.Report.RejectedSettings), Is.EqualTo((100, 0)));
        Assert.That(await application.ReadLogAsync(1742), Is.Not.Empty.And.All.Contains("Always."));
    }

    [Test]
    public async Task Listener_that_is_known_to_throw_always_should_not_make_others_see_an_old_value_again()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        await application.StartAsync();
        ConcurrentQueue<int> seen = new();
        application.Services.GetRequiredService<IOptionsMonitor<Limits>>().OnChange(limits =>
        {
            seen.Enqueue(limits.Max);
            throw new InvalidOperationException("Always.");
        });
        await application.SetAsync("Limits:Max", "100");

        await application.SetAsync("Limits:Max", "200");

        Assert.That(seen.SkipWhile(static max => max != 200), Is.Not.Empty.And.All.EqualTo(200));
    }

    [Test]
    public async Task Code_that_throws_for_a_value_should_be_logged_with_its_exception([Values] bool isListener)
    {
        IOException failure = new();
        await using SharedApplication application = new();
        application.AddLimits().PostConfigure(limits => ThrowIf(!isListener && limits.Max == 13));
        await application.StartAsync();
        application.Services.GetRequiredService<IOptionsMonitor<Limits>>()
            .OnChange(limits => ThrowIf(limits.Max == 13));

        await application.SetAsync("Limits:Max", "13");

        Assert.That(await application.ReadFirstExceptionAsync(1740), Is.SameAs(failure));

        void ThrowIf(bool fails)
        {
            if (fails)
            {
                throw failure;
            }
        }
    }

    [Test]
    public async Task Listeners_that_always_throw_should_all_be_logged_with_their_exceptions()
    {
        Exception[] failures = [new IOException(), new FormatException()];
        await using SharedApplication application = new();
        await application.StartAsync();
        foreach (Exception failure in failures)
        {
            ChangeToken.OnChange(application.Configuration.GetReloadToken, () => throw failure);
        }

        await application.SetAsync("Limits:Max", "100");

        AggregateException? logged = await application.ReadFirstExceptionAsync(1742) as AggregateException;
        Assert.That(logged?.InnerExceptions, Is.EquivalentTo(failures));
    }
}
