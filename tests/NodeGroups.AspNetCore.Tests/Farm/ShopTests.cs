using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;
using NodeGroups.Values;
using WebFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The application of samples/WebFarm in virtual time.</summary>
[Category("Slow")]
internal sealed class ShopTests
{
    /// <summary><c>RunManyAsync</c> also runs the first seed in a second process, and demands the same course.</summary>
    [Test]
    public Task Customer_should_keep_sign_in_basket_and_form_through_a_deployment_and_a_kill() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            using SqliteConnection database = await StartShopsAsync(cluster);
            VirtualBrowser ada = await FillBasketAsync(cluster);

            foreach (TestHost old in cluster.Hosts)
            {
                await StartShopAsync(cluster, database);
                await cluster.StopAsync(old);
            }

            cluster.Kill(cluster.Hosts[3 + cluster.Random.Next(3)]);
            string? news = null;
            HubConnection bob = Connect(cluster.Hosts.Last(static host => host.IsRunning));
            bob.On<string>("Ordered", text => news = text);
            await bob.StartAsync();

            Assert.That(await ada.SubmitAsync("/order", "address", "Main Street 1"), Does.Contain("You have ordered tea, milk."));
            await cluster.UntilAsync(() => news == "Ada has ordered tea, milk.");
            await bob.DisposeAsync();
        });

    [Test]
    public Task Repeated_order_should_be_stored_once_and_empty_the_basket() => TestCluster.RunAsync(1, static async cluster =>
    {
        using SqliteConnection database = await StartShopsAsync(cluster);
        VirtualBrowser ada = await FillBasketAsync(cluster);

        string[] pages = await Task.WhenAll(ada.SubmitAsync("/order", "address", "A"), ada.SubmitAsync("/order", "address", "A"));

        Assert.That(pages, Is.All.Contains("You have ordered tea, milk."));
        Assert.That(await ada.SubmitAsync("/order", "address", "A"), Does.Contain("Basket: empty").And.Contain("Orders so far: 1."));
    });

    [Test]
    public Task Order_should_have_only_what_its_page_has_shown() => TestCluster.RunAsync(1, static async cluster =>
    {
        using SqliteConnection database = await StartShopsAsync(cluster);
        VirtualBrowser ada = await FillBasketAsync(cluster);
        string outdated = await ada.OpenAsync("/");
        await ada.SubmitAsync("/basket", "item", "piano");

        Assert.That(
            await ada.SubmitAsync("/order", "address", "A", outdated),
            Does.Contain("Your basket has changed, so nothing was ordered.").And.Contain("Orders so far: 0."));
        Assert.That(await ada.SubmitAsync("/order", "address", "A"), Does.Contain("have ordered tea, milk, piano."));
        Assert.That(
            await ada.SubmitAsync("/order", "address", "A", outdated),
            Does.Contain("Your basket has changed").And.Not.Contain("Thank you").And.Contain("Orders so far: 1."));
    });

    [Test]
    public Task Form_should_say_that_its_session_has_ended([Values("/order", "/basket")] string form) =>
        TestCluster.RunAsync(1, form, static async (cluster, form) =>
        {
            using SqliteConnection database = await StartShopsAsync(cluster);
            VirtualBrowser ada = await FillBasketAsync(cluster);
            Array.ForEach([.. cluster.Hosts], cluster.Kill);
            await Task.WhenAll(cluster.Hosts.Select(cluster.RestartAsync));

            Assert.That(
                await ada.SubmitAsync(form, form == "/order" ? "address" : "item", "A"),
                Does.Contain("Your session has ended, and nothing was ordered.").And.Contain("Orders so far: 0."));
        });

    [Test]
    public Task Caches_and_flag_should_change_on_all_instances_and_an_idle_basket_should_expire() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            using SqliteConnection database = await StartShopsAsync(cluster);
            VirtualBrowser ada = await FillBasketAsync(cluster);
            await OpenEverywhereAsync("/orders");
            using SqliteCommand unnoticed = new("INSERT INTO Orders VALUES (7, '2025-01-01', '', '', '')", database);
            await unnoticed.ExecuteNonQueryAsync();
            await cluster.DelayAsync(TimeSpan.FromSeconds(1));
            Assert.That(await OpenEverywhereAsync("/orders"), Is.All.EqualTo("0"), "The page is cached.");

            await ada.SubmitAsync("/order", "address", "Main Street 1");
            ISharedValues<JsonElement> settings = await cluster.Hosts[0].Node.All.GetValuesAsync(SharedConfiguration.Map);
            await settings.SetAsync("Shop:FreeShipping", JsonElement.Parse("true"));
            await cluster.DelayAsync(TimeSpan.FromSeconds(1));
            await settings.SetAsync("Shop:FreeShipping", JsonElement.Parse("\"mistyped\""));
            await cluster.DelayAsync(TimeSpan.FromSeconds(1));

            Assert.That(await OpenEverywhereAsync("/orders"), Is.All.EqualTo("2"));
            Assert.That(await OpenEverywhereAsync("/"), Is.All.Contains("Orders so far: 2. Shipping is free."));
            Assert.That(await ada.SubmitAsync("/basket", "item", "jam"), Does.Contain("Basket: jam"));
            await cluster.DelayAsync(TimeSpan.FromMinutes(23));
            Assert.That(await ada.OpenAsync("/"), Does.Contain("Signed in as Ada. Basket: empty"));

            Task<string[]> OpenEverywhereAsync(string path)
            {
                VirtualBrowser visitor = new(cluster);
                return Task.WhenAll(cluster.Hosts.Select(_ => visitor.OpenAsync(path)));
            }
        });

    [Test]
    public Task Reports_should_be_written_also_for_a_night_without_an_instance() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            cluster.TimeLimit = TimeSpan.FromDays(3);
            await DelayUntilNightAsync(day: 0);
            using SqliteConnection database = await StartShopsAsync(cluster);
            await (await FillBasketAsync(cluster)).SubmitAsync("/order", "address", "Main Street 1");
            await cluster.DelayAsync(TimeSpan.FromMinutes(2));
            await Task.WhenAll(cluster.Hosts.Select(cluster.StopAsync));

            await DelayUntilNightAsync(day: 2);
            await Task.WhenAll(cluster.Hosts.Select(cluster.RestartAsync));
            await cluster.DelayAsync(TimeSpan.FromMinutes(2));

            using IServiceScope scope = cluster.Hosts[0].Services.CreateScope();
            IQueryable<Report> reports = scope.ServiceProvider.GetRequiredService<ShopContext>().Reports;
            Assert.That(reports.OrderBy(report => report.Day).Select(report => report.Orders).ToArray(), Is.EqualTo([0, 1, 0]));

            Task DelayUntilNightAsync(int day) => cluster.DelayAsync(new TimeSpan(day, 1, 59, 0) - cluster.Elapsed);
        });

    /// <returns>A connection that keeps the database in memory.</returns>
    private static async Task<SqliteConnection> StartShopsAsync(TestCluster cluster)
    {
        SqliteConnection database = new($"Data Source=shop{cluster.Seed};Mode=Memory;Cache=Shared");
        await database.OpenAsync();
        for (int i = 0; i < 3; i++)
        {
            await StartShopAsync(cluster, database);
        }

        await cluster.DelayAsync(TimeSpan.FromSeconds(10));
        return database;
    }

    private static Task<TestHost> StartShopAsync(TestCluster cluster, SqliteConnection database) => cluster.StartAsync(
        $"web{cluster.Hosts.Count}",
        () =>
        {
            WebApplicationBuilder builder = Shop.Create([$"--ConnectionStrings:Shop={database.ConnectionString}"]);
            builder.WebHost.UseTestServer();
            return builder;
        },
        Shop.Build);

    private static async Task<VirtualBrowser> FillBasketAsync(TestCluster cluster)
    {
        VirtualBrowser browser = new(cluster);
        await browser.OpenAsync("/");
        await browser.SubmitAsync("/sign-in", "name", "Ada");
        await browser.SubmitAsync("/basket", "item", "tea");
        await browser.SubmitAsync("/basket", "item", "milk");
        return browser;
    }

    private static HubConnection Connect(TestHost host) => new HubConnectionBuilder()
        .WithUrl("http://shop.test/news", HttpTransportType.WebSockets, options =>
        {
            options.SkipNegotiation = true;
            options.WebSocketFactory = async (context, token) =>
                await VirtualBrowser.ServerOf(host).CreateWebSocketClient().ConnectAsync(context.Uri, token);
        })
        .Build();
}
