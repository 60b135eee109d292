using NodeGroups;
using NodeGroups.DeployedApp;

namespace EveryIntegration;

/// <summary>An <see cref="Instance"/> with the routes that the system test <c>restarts</c> requests.</summary>
internal static class OrderSite
{
    public static async Task RunAsync(string[] arguments)
    {
        await using WebApplication app =
            Instance.Build(["--Logging:LogLevel:System.Net.Http=Warning", "--Logging:LogLevel:ZiggyCreatures=Warning", .. arguments], AddServices);
        app.MapHealthChecks("/health/ready", new() { Predicate = static check => check.Tags.Contains("ready") });
        app.MapHub<OrderHub>("/orders");
        Map(app, "fill", FillAsync);
        Map(app, "order", ForwardAsync);
        Map(app, "call", CallAllAsync).RequireRateLimiting("orders");
        Map(app, "stale", static async (services, row) => string.Join(", ", await services.GetRequiredService<Copies>().FindStaleAsync(row)));
        await app.StartAsync();
        await app.Services.GetRequiredService<OrderGroup>().JoinAsync();
        await app.WaitForShutdownAsync();
    }

    private static void AddServices(IServiceCollection services)
    {
        services.AddSingleton<Copies>().AddSingleton<OrderHandler>().AddSingleton<OrderGroup>();
        services.AddHealthChecks().AddCheck<OrderGroup>("orders", tags: ["ready"]);
        services.AddNodeGroupsHandler(
            OrderHandler.Method, static (OrderHandler handler, string order, CancellationToken stop) => handler.HandleAsync(order, stop));
        services.AddNodeGroupsSubscriber(
            Copies.Parts, static (Copies copies, Rumor<string> part, CancellationToken _) => copies.ReceiveAsync(part.Value));
        services.AddRateLimiter(static limits => limits.AddPolicy(
            "orders",
            static http => NodeGroupsRateLimitPartition.GetFixedWindowLimiter(http.RequestServices, "orders", 10_000, TimeSpan.FromMinutes(1))));
    }

    private static IEndpointConventionBuilder Map(WebApplication app, string route, Func<IServiceProvider, string, Task<string>> answer) =>
        app.MapGet($"/{route}/{{subject}}", async http =>
        {
            await http.Response.WriteAsync(await answer(http.RequestServices, (string)http.GetRouteValue("subject")!));
            Journal.Write("returned");
        });

    private static async Task<string> FillAsync(IServiceProvider services, string row)
    {
        await services.GetRequiredService<Copies>().FillAsync(row);
        return "";
    }

    /// <summary>Forwards an order to an instance that service discovery chooses.</summary>
    private static async Task<string> ForwardAsync(IServiceProvider services, string order)
    {
        using HttpClient shop = services.GetRequiredService<IHttpClientFactory>().CreateClient("shop");
        return await shop.GetStringAsync(new Uri($"http://shop/call/{order}"));
    }

    /// <returns>A line for each member.</returns>
    private static async Task<string> CallAllAsync(IServiceProvider services, string order)
    {
        IGroup group = await services.GetRequiredService<OrderGroup>().Joined;
        GroupReply<string> replies = await group.CallAllAsync(OrderHandler.Method, order);
        return string.Join('\n', replies.Select(static reply => reply.HasValue ? $"done {reply.Value}" : $"{reply.Member.Name}: {reply.Error}"));
    }
}
