using System.Net;
using System.Net.WebSockets;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What routing assumes about the requests of SignalR and Blazor.</summary>
internal sealed class HubAssumptionTests
{
    private const string InstanceHeader = "X-Instance";

    [Test]
    public async Task Token_in_the_query_should_reach_its_connection(
        [Values(0, 1)] int version, [Values] bool isForwarded)
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(static web => RoutedApp.Map(web));
        string token = await NegotiateAsync(pair, version);

        using HttpResponseMessage poll =
            await pair.Client.GetAsync(KestrelPair.UrlOf(isForwarded ? pair.Entry : pair.Holder, $"/hub?id={token}"));

        Assert.That(poll.StatusCode, Is.EqualTo(HttpStatusCode.OK));
    }

    /// <remarks>.NET 10 has no refresh, so an endpoint with a hub's metadata stands in for it there.</remarks>
    [Test]
    public async Task Token_in_the_header_should_refresh_the_authentication([Values] bool isForwarded)
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(static web =>
        {
            web.MapHub<RoutedApp.NameHub>("/hub", static options =>
                options.GetType().GetProperty("EnableAuthenticationRefresh")?.SetValue(options, true));
            if (Environment.Version.Major == 10)
            {
                web.MapPost("/hub/refresh", static (HttpRequest request, INode node) =>
                        node.Name == "holder" && request.Headers["X-SignalR-Connection-Token"] is [{ Length: 22 }]
                            ? Results.Ok()
                            : Results.NotFound())
                    .WithMetadata(new Microsoft.AspNetCore.SignalR.HubMetadata(typeof(RoutedApp.NameHub)));
            }
        });
        string token = await NegotiateAsync(pair, version: 1);
        await pair.Client.GetStringAsync(KestrelPair.UrlOf(pair.Holder, $"/hub?id={token}"));
        using HttpRequestMessage refresh =
            new(HttpMethod.Post, KestrelPair.UrlOf(isForwarded ? pair.Entry : pair.Holder, "/hub/refresh"));
        refresh.Headers.Add("X-SignalR-Connection-Token", token);

        using HttpResponseMessage response = await pair.Client.SendAsync(refresh);

        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK), await response.Content.ReadAsStringAsync());
    }

    [Test]
    public async Task Reconnect_and_last_request_should_reach_the_circuit(
        [Values] bool isWebApp, [Values] bool negotiates)
    {
        await using KestrelPair pair = await StartBlazorAsync(isWebApp);
        using HttpClient browser = CreateBrowser();
        await ConnectAsync(browser, pair.Holder, negotiates);

        Assert.That(await ConnectAsync(browser, pair.Entry, negotiates), Is.EqualTo("holder"));
        using HttpResponseMessage last =
            await browser.PostAsync(KestrelPair.UrlOf(pair.Entry, "/_blazor/disconnect"), null);
        Assert.That(last.Headers.GetValues(InstanceHeader), Is.EqualTo(["holder"]));
    }

    [Test]
    public async Task Applications_on_one_host_name_should_keep_their_circuits(
        [Values] bool negotiates, [Values] bool otherNegotiates)
    {
        await using KestrelPair shop = await StartBlazorAsync(isWebApp: true);
        await using KestrelPair admin = await StartBlazorAsync(isWebApp: true);
        using HttpClient browser = CreateBrowser();
        await ConnectAsync(browser, shop.Holder, negotiates);
        await ConnectAsync(browser, admin.Holder, otherNegotiates);

        for (int reconnect = 0; reconnect < 10; reconnect++)
        {
            Assert.That(await ConnectAsync(browser, shop.Entry, negotiates), Is.EqualTo("holder"));
            Assert.That(await ConnectAsync(browser, admin.Entry, otherNegotiates), Is.EqualTo("holder"));
        }
    }

    /// <summary>A node of the previous release reads only that cookie, and only a single ID.</summary>
    [Test]
    public async Task Cookies_should_name_the_latest_instance_alone_and_at_most_seven_others()
    {
        await using KestrelPair pair = await StartBlazorAsync(isWebApp: true);
        NodeId[] gone = [.. Enumerable.Range(1, 50).Select(static i => new NodeId(1, (ulong)i))];
        pair.Client.DefaultRequestHeaders.Add(
            "Cookie", $"NodeGroups.Circuit={gone[0]}; broken; NodeGroups.Circuit.Earlier=x..{string.Join('.', gone)}");

        using HttpResponseMessage response =
            await pair.Client.PostAsync(KestrelPair.UrlOf(pair.Entry, "/_blazor/negotiate"), null);

        Assert.That(
            response.Headers.GetValues("Set-Cookie").Select(static cookie => cookie.Split(';')[0]),
            Is.EqualTo(
            [
                $"NodeGroups.Circuit={pair.Entry.Services.GetRequiredService<INode>().Id}",
                $"NodeGroups.Circuit.Earlier={string.Join('.', gone[..7])}",
            ]));
    }

    private static async Task<string> NegotiateAsync(KestrelPair pair, int version)
    {
        using HttpResponseMessage response =
            await pair.Client.PostAsync(
                KestrelPair.UrlOf(pair.Holder, $"/hub/negotiate?negotiateVersion={version}"), null);
        JsonNode negotiation = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        return negotiation[version == 0 ? "connectionId" : "connectionToken"]!.ToString();
    }

    private static HttpClient CreateBrowser() => new(new SocketsHttpHandler { UseProxy = false });

    private static Task<KestrelPair> StartBlazorAsync(bool isWebApp) => KestrelPair.StartAsync(
        web =>
        {
            web.UseAntiforgery().Use(static (http, next) =>
            {
                http.Response.Headers[InstanceHeader] = http.RequestServices.GetRequiredService<INode>().Name;
                return next(http);
            });
            _ = isWebApp
                ? web.MapRazorComponents<TemplatePages.Home>().AddInteractiveServerRenderMode()
                : (object)web.MapBlazorHub();
        },
        static services => services.AddRazorComponents().AddInteractiveServerComponents());

    /// <returns>The instance on which the connection starts.</returns>
    private static async Task<string> ConnectAsync(HttpClient browser, WebApplication web, bool negotiates)
    {
        if (negotiates)
        {
            using HttpResponseMessage response =
                await browser.PostAsync(KestrelPair.UrlOf(web, "/_blazor/negotiate"), null);
            return response.Headers.GetValues(InstanceHeader).Single();
        }

        using ClientWebSocket socket = new();
        socket.Options.CollectHttpResponseDetails = true;
        await socket.ConnectAsync(
            new UriBuilder(KestrelPair.UrlOf(web, "/_blazor")) { Scheme = "ws" }.Uri, browser, default);
        return socket.HttpResponseHeaders![InstanceHeader].Single();
    }
}
