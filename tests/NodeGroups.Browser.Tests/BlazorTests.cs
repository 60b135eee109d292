using BlazorApp;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using NodeGroups.Conventions.Tests;
using static Microsoft.Playwright.Assertions;

namespace NodeGroups.Browser.Tests;

/// <summary>Blazor Server on two instances. The backplane also carries the messages of Blazor's own hub.</summary>
public sealed class BlazorTests : BrowserFixture
{
    private WebApplication _first;
    private WebApplication _second;

    [OneTimeSetUp]
    public async Task StartInstancesAsync()
    {
        _first = await StartInstanceAsync();
        INode seed = _first.Services.GetRequiredService<INode>();
        _second = await StartInstanceAsync($"--NodeGroups:Seeds:0={seed.Address}");
        await seed.All.WaitForMembersAsync(2);
    }

    [OneTimeTearDown]
    public async Task StopInstancesAsync()
    {
        await _second.DisposeAsync();
        await _first.DisposeAsync();
    }

    [Test]
    public async Task Clicks_should_change_only_their_own_page()
    {
        IPage one = await OpenAsync(_first);
        IPage other = await OpenAsync(_second);

        await ClickAsync(one, "Count");
        await ClickAsync(one, "Count");
        await ClickAsync(other, "Count");

        await ExpectTextAsync(one, "#clicks", "2");
        await ExpectTextAsync(other, "#clicks", "1");
    }

    [Test]
    public async Task Page_should_respond_after_a_render_of_9_MB()
    {
        IPage page = await OpenAsync(_first);

        await ClickAsync(page, "Render");
        await ClickAsync(page, "Count");

        await ExpectTextAsync(page, "#clicks", "1");
        int rendered = await page.Locator("#large").EvaluateAsync<int>("p => p.textContent.length");
        Assert.That(rendered, Is.EqualTo(9_000_000));
    }

    [Test]
    public async Task JavaScript_should_receive_an_array_of_10_MB()
    {
        IPage page = await OpenAsync(_second);

        await ClickAsync(page, "Pass bytes");

        await ExpectTextAsync(page, "#sum", "10000000");
    }

    [Test]
    public async Task Component_should_reach_a_client_of_its_own_hub_on_the_other_instance()
    {
        await using HubConnection reader = new HubConnectionBuilder().WithUrl($"{_second.Urls.First()}/news").Build();
        TaskCompletionSource<int> announced = new(TaskCreationOptions.RunContinuationsAsynchronously);
        reader.On<int>("Clicks", announced.SetResult);
        await reader.StartAsync();
        await reader.InvokeAsync(nameof(NewsHub.Subscribe));
        IPage page = await OpenAsync(_first);

        await ClickAsync(page, "Count");
        await ClickAsync(page, "Announce");

        Assert.That(await announced.Task.WaitAsync(TimeSpan.FromMilliseconds(TimeoutMilliseconds)), Is.EqualTo(1));
    }

    [Test]
    public async Task Hub_should_work_behind_the_round_robin_nginx_of_the_manual(
        [Values(HttpTransportType.WebSockets, HttpTransportType.ServerSentEvents, HttpTransportType.LongPolling)] HttpTransportType transport)
    {
        await using Nginx nginx = await StartNginxAsync();
        for (int visitor = 0; visitor < 3; visitor++)
        {
            await using HubConnection hub = new HubConnectionBuilder().WithUrl(new Uri(nginx.Address, "news"), transport).Build();
            await hub.StartAsync();
            for (int call = 0; call < 3; call++)
            {
                Assert.That(await hub.InvokeAsync<string>(nameof(NewsHub.GetConnectionId)), Is.EqualTo(hub.ConnectionId));
            }
        }
    }

    [Test]
    public async Task Circuit_should_keep_its_state_through_reconnects_behind_the_round_robin_nginx_of_the_manual(
        [Values] bool skipsNegotiation)
    {
        await using Nginx nginx = await StartNginxAsync();
        IPage page = await OpenAsync(nginx.Address, skipsNegotiation ? "/?skip" : "/");

        // A plain request shifts the proxy's turn, so that the negotiations reach both instances.
        for (int clicks = 1; clicks <= 4; clicks++)
        {
            await ClickAsync(page, "Count");
            await ExpectTextAsync(page, "#clicks", $"{clicks}");
            await page.EvaluateAsync("fetch('/shift').then(() => cutAndReconnect())");
        }

        await ExpectTextAsync(page, "#clicks", "4");
    }

    [Test]
    public async Task Last_request_of_a_page_should_end_its_circuit_through_the_other_instance()
    {
        IPage page = await OpenAsync(_first);
        await ClickAsync(page, "Count");
        await ExpectTextAsync(page, "#clicks", "1");
        await page.EvaluateAsync(
            "url => { const send = navigator.sendBeacon.bind(navigator);"
            + " navigator.sendBeacon = (_, form) => send(url, form); }",
            $"{_second.Urls.First()}/_blazor/disconnect");

        await page.GotoAsync("about:blank");

        // Without that request, Blazor keeps the circuit for three minutes.
        await Assert.ThatAsync(
            () => ClosedCircuits.Ids.Reader.ReadAsync().AsTask()
                .WaitAsync(TimeSpan.FromMilliseconds(TimeoutMilliseconds)),
            Throws.Nothing);
    }

    private Task<Nginx> StartNginxAsync()
    {
        string configuration = Repository.Read("docs/web-farm.md").Split("```nginx")[1].Split("```")[0]
            .Replace("10.0.0.1:8080", new Uri(_first.Urls.First()).Authority, StringComparison.Ordinal)
            .Replace("10.0.0.2:8080", new Uri(_second.Urls.First()).Authority, StringComparison.Ordinal)
            .Replace("server 10.0.0.3:8080;", "", StringComparison.Ordinal);
        Assert.That(configuration, Does.Not.Contain(":8080"), "All traffic must stay on loopback.");
        Assert.That(configuration, Does.Not.Contain("hash"));
        return Nginx.StartServerAsync(configuration);
    }

    private static async Task<WebApplication> StartInstanceAsync(params string[] settings)
    {
        WebApplication instance = BlazorInstance.Build(
        [
            "--Urls=http://127.0.0.1:0",
            "--NodeGroups:Listen=127.0.0.1:0",
            "--Logging:LogLevel:Default=Error",
            .. settings,
        ]);
        await instance.StartAsync();
        return instance;
    }

    private static Task ClickAsync(IPage page, string button) =>
        page.Locator("button", new() { HasText = button }).ClickAsync();

    private static Task ExpectTextAsync(IPage page, string selector, string text) =>
        Expect(page.Locator(selector)).ToHaveTextAsync(text);

    private Task<IPage> OpenAsync(WebApplication instance) => OpenAsync(new Uri(instance.Urls.First()), "/");
}
