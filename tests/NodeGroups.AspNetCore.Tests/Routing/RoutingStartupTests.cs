using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What routing does not support fails the startup.</summary>
internal sealed class RoutingStartupTests
{
    [TestCase("jobs/{id")]
    [TestCase("jobs/id}")]
    [TestCase("jobs/}id{")]
    [TestCase("jobs/{}")]
    [TestCase("jobs/{id:int}")]
    [TestCase("jobs/{*id}")]
    public async Task Malformed_key_should_be_refused(string key)
    {
        await using WebApplication web = CreateBuilder([]).Build();

        Assert.That(() => web.MapGet("/jobs/{id}", static () => "").RouteToHolder(key), Throws.ArgumentException.With.Message.Contains(key));
    }

    [Test]
    public Task Unknown_route_value_should_be_named() => AssertFailsAsync(
        static web => web.MapGet("/jobs/{id}", static () => "").RouteToHolder("jobs/{job}"), "'{job}' in its key, but the route '/jobs/{id}'");

    [Test]
    public Task Conventional_route_for_an_action_with_a_route_attribute_should_be_refused() => AssertFailsAsync(
        static web => web.MapControllerRoute("rooms", "api/rooms/{id}", new { controller = "Rooms", action = "Read" })
            .RouteToHolder("rooms/{id}"),
        "app.MapControllers().RouteToHolder(http =>");

    [Test]
    public Task Fallback_to_a_page_should_be_refused() => AssertFailsAsync(
        static web => web.MapFallbackToPage("/Basket").RouteToHolder("board"), "Route that page or controller.");

    [Test]
    public async Task Blazor_with_a_key_but_without_routing_should_name_the_missing_line()
    {
        WebApplicationBuilder builder = CreateBuilder([]);
        builder.Services.AddRazorComponents();
        await using WebApplication web = builder.Build();
        web.UseAntiforgery();
        web.MapRazorComponents<TemplatePages.Home>().RouteToHolder("board");
        await web.StartAsync();

        await Assert.ThatAsync(
            () => web.GetTestClient().GetStringAsync("/"),
            Throws.InvalidOperationException.With.Message.Contains("AddNodeGroupsRouting()"));
    }

    [Test]
    public Task Grpc_method_should_be_refused() => AssertFailsAsync(
        static web => web.MapPost("/shop.Orders/Get", static () => "")
            .WithMetadata(new Grpc.AspNetCore.Server.GrpcMethodMetadata(typeof(object), CreateGrpcMethod())).RouteToHolder("orders"),
        "gRPC needs trailers");

    [Test]
    public Task Hosting_out_of_process_in_IIS_should_be_refused() =>
        AssertFailsAsync(static _ => { }, "InProcess", "--APPL_PATH=/", "--TOKEN=pairing", "--PORT=1");

    [Test]
    public async Task Routing_without_a_node_should_name_the_missing_line()
    {
        WebApplicationBuilder builder = CreateBuilder([]);
        builder.Services.AddNodeGroupsRouting();
        await using WebApplication web = builder.Build();

        await Assert.ThatAsync(() => web.StartAsync(), Throws.InvalidOperationException.With.Message.Contains("AddNodeGroups("));
    }

    [Test]
    public async Task Key_without_routing_should_name_the_missing_line()
    {
        await using WebApplication web = CreateBuilder([]).Build();
        web.MapGet("/jobs/{id}", static () => "").RouteToHolder("jobs/{id}");

        await Assert.ThatAsync(
            async () =>
            {
                await web.StartAsync();
                await web.GetTestClient().GetStringAsync("/jobs/1");
            },
            Throws.InvalidOperationException.With.Message.Contains("AddNodeGroupsRouting()"));
    }

    /// <remarks>.NET 11 adds authentication after routing.</remarks>
    [TestCase("scheme routing authorization hub", true)]
    [TestCase("scheme routing authorization key", true)]
    [TestCase("scheme routing hub", true)]
    [TestCase("scheme routing authentication authorization hub", false)]
    [TestCase("scheme authentication routing authorization hub", false)]
    [TestCase("scheme filter routing authentication authorization hub", false)]
    [TestCase("scheme authorization hub", false)]
    [TestCase("scheme hub", false)]
    [TestCase("scheme routing authorization", false)]
    [TestCase("routing authorization hub", false)]
    [TestCase("scheme second routing authorization hub", false)]
    public async Task Startup_should_fail_only_if_the_framework_authenticates_before_routing(string lines, bool fails)
    {
        WebApplicationBuilder builder = CreateBuilder([]);
        builder.Services.AddNodeGroups(static options => options.TransportFactory = new InMemoryNetwork());
        RoutedApp.AddServices(builder.Services.AddAuthorization().AddAuthentication().Services);
        _ = lines.Contains("scheme", StringComparison.Ordinal)
            ? builder.Services.AddAuthentication().AddCookie()
            : null;
        _ = lines.Contains("second", StringComparison.Ordinal)
            ? builder.Services.AddAuthentication().AddCookie("second")
            : null;
        _ = lines.Contains("filter", StringComparison.Ordinal)
            ? builder.Services.AddTransient<IStartupFilter, AuthenticationFilter>()
            : null;
        await using WebApplication web = builder.Build();
        web.MapGet("/", static () => "");
        Array.ForEach(lines.Split(' '), line => _ = line switch
        {
            "routing" => web.UseRouting(),
            "authentication" => web.UseAuthentication(),
            "authorization" => web.UseAuthorization(),
            "hub" => web.MapHub<RoutedApp.NameHub>("/hub"),
            "key" => web.MapGet("/job", static () => "").RouteToHolder("job"),
            _ => (object)web,
        });

        await Assert.ThatAsync(
            () => web.StartAsync(),
            fails && Environment.Version.Major == 10
                ? Throws.InvalidOperationException.With.Message.Contains("app.UseAuthentication();")
                : Throws.Nothing);
    }

    private static Grpc.Core.Method<string, string> CreateGrpcMethod() => new(
        Grpc.Core.MethodType.Unary, "shop.Orders", "Get", Grpc.Core.Marshallers.StringMarshaller, Grpc.Core.Marshallers.StringMarshaller);

    private static WebApplicationBuilder CreateBuilder(string[] args)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        return builder;
    }

    private static async Task AssertFailsAsync(Action<WebApplication> map, string expected, params string[] args)
    {
        WebApplicationBuilder builder = CreateBuilder(args);
        builder.Services.AddNodeGroups(static options => options.TransportFactory = new InMemoryNetwork());
        RoutedApp.AddServices(builder.Services);
        builder.Services.AddRazorPages().AddApplicationPart(typeof(TemplatePages.Home).Assembly);
        await using WebApplication web = builder.Build();
        map(web);

        await Assert.ThatAsync(() => web.StartAsync(), Throws.InvalidOperationException.With.Message.Contains(expected));
    }

    private sealed class AuthenticationFilter : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
            application => next(application.UseAuthentication());
    }
}
