using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using TemplatePages;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Keys from a function, for controllers, pages, Blazor and headers.</summary>
internal sealed class KeyFunctionTests
{
    private const string Room = "0f8fad5b-d9cb-469f-a165-70867728950e";
    private const string Upper = "0F8FAD5B-D9CB-469F-A165-70867728950E";
    private const string InstanceHeader = "X-Instance";

    private KestrelPair _pair;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _pair = await KestrelPair.StartAsync(Build, static services =>
        {
            services.AddRazorPages().AddApplicationPart(typeof(Home).Assembly);
            services.AddRazorComponents().AddInteractiveServerComponents();
        });
        IKeyHold? hold = await _pair.Holder.Services.GetRequiredService<IHolders>().TryHoldAsync($"rooms/{Room}");
        _pair.Holder.Lifetime.ApplicationStopping.Register(hold!.Dispose);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _pair.DisposeAsync();

    [TestCase($"/api/rooms/{Room}", "holder")]
    [TestCase($"/api/rooms/{Upper}", "holder")]
    [TestCase($"/api/rooms/named/{Upper}", "holder")]
    [TestCase($"/api/rooms/model/{Upper}", "holder")]
    [TestCase($"/api/rooms/property/{Upper}", "holder")]
    [TestCase($"/room-page/{Upper}", "holder")]
    [TestCase($"/fallback/{Upper}", "holder")]
    [TestCase("/api/rooms", "entry")]
    public async Task Each_spelling_should_reach_the_holder(string path, string instance) =>
        Assert.That(await SendAsync(_pair.Entry, $"GET {path}"), Is.EqualTo((HttpStatusCode.OK, instance)));

    [Test]
    public async Task Endpoint_should_get_the_spelling_of_its_client() => Assert.That(
        await _pair.Client.GetStringAsync(KestrelPair.UrlOf(_pair.Entry, $"/spelling/{Upper}")), Is.EqualTo(Upper));

    [TestCase(Room, "holder")]
    [TestCase(null, "entry")]
    public async Task Header_should_name_the_key(string? session, string instance) =>
        Assert.That(await SendAsync(_pair.Entry, "POST /session", session), Is.EqualTo((HttpStatusCode.OK, instance)));

    [Test]
    public async Task Exception_of_the_function_should_reach_the_error_page() =>
        Assert.That(
            await SendAsync(_pair.Entry, "GET /throws"), Is.EqualTo((HttpStatusCode.InternalServerError, "entry")));

    [Test]
    public async Task Page_of_Blazor_should_keep_its_key_for_the_circuit()
    {
        await SendAsync(_pair.Holder, "GET /");

        Assert.That(await SendAsync(_pair.Entry, "GET /"), Is.EqualTo((HttpStatusCode.OK, "holder")));
        Assert.That(await SendAsync(_pair.Entry, "POST /_blazor/negotiate"), Is.EqualTo((HttpStatusCode.OK, "holder")));
    }

    private static string? FindRoom(HttpContext http) =>
        (http.GetRouteValue("id") ?? http.GetRouteValue("bound")) is string id ? $"rooms/{id}" : null;

    private static void Build(WebApplication web)
    {
        web.UseExceptionHandler(
            static page => page.Run(static http => NameInstanceAsync(http, static _ => Task.CompletedTask)));
        web.Use(NameInstanceAsync).UseAntiforgery();
        web.MapControllers().RouteToHolder(FindRoom);
        web.MapFallbackToController("/fallback/{id}", nameof(RoomsController.Read), "Rooms");
        web.MapRazorPages().RouteToHolder("rooms/{id}");
        web.MapRazorComponents<Home>().AddInteractiveServerRenderMode().RouteToHolder(static _ => "board");
        web.MapGet("/spelling/{id:guid}", static (string id) => id).RouteToHolder(FindRoom);
        web.MapPost("/session", static () => "")
            .RouteToHolder(static http => http.Request.Headers["Session"] is [{ } id] ? $"rooms/{id}" : null);
        web.MapGet("/throws", static () => "").RouteToHolder(static _ => throw new FormatException());
    }

    private static Task NameInstanceAsync(HttpContext http, RequestDelegate next)
    {
        http.Response.Headers[InstanceHeader] = http.RequestServices.GetRequiredService<INode>().Name;
        return next(http);
    }

    private async Task<(HttpStatusCode, string)> SendAsync(WebApplication web, string line, string? session = null)
    {
        using HttpRequestMessage request =
            new(HttpMethod.Parse(line.Split(' ')[0]), KestrelPair.UrlOf(web, line.Split(' ')[1]));
        if (session is not null)
        {
            request.Headers.Add("Session", session);
        }

        using HttpResponseMessage response = await _pair.Client.SendAsync(request);
        return (response.StatusCode, response.Headers.GetValues(InstanceHeader).Single());
    }
}
