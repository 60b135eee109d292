using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Options;

namespace WebFarm;

/// <summary>Ordinary endpoints, which do not know that there are several instances.</summary>
internal static class ShopEndpoints
{
    private const string Basket = "basket";
    private const string OrderId = "order-id";
    private const string Notice = "notice";
    private const string Ended = "Your session has ended, and nothing was ordered.";
    private const string Orders = "orders";

    public static void Map(WebApplication shop)
    {
        shop.MapGet("/", ShowAsync);
        shop.MapGet("/orders", (ShopContext database) => database.Orders.CountAsync()).CacheOutput(page => page.Tag(Orders));
        shop.MapPost("/sign-in", SignInAsync);
        shop.MapPost("/basket", AddAsync).RequireAuthorization();
        shop.MapPost("/order", OrderAsync).RequireAuthorization();
    }

    private static async Task<IResult> ShowAsync(
        HttpContext http, HybridCache cache, ShopContext database, IOptionsMonitor<ShopOptions> options)
    {
        await http.Session.LoadAsync();
        int orders = await cache.GetOrCreateAsync(Orders, async token => await database.Orders.CountAsync(token), tags: [Orders]);

        // A form whose sign-in has ended is redirected here.
        string? notice = http.Request.Query.ContainsKey("ReturnUrl") ? Ended : http.Session.GetString(Notice);
        (string? basket, string? orderId) = (http.Session.GetString(Basket), http.Session.GetString(OrderId));
        return ShopPage.Render(http, basket, orderId, notice, orders, options.CurrentValue.FreeShipping);
    }

    /// <summary>Believes any name. A real shop checks a password here.</summary>
    private static async Task<IResult> SignInAsync(HttpContext http, [FromForm] string name)
    {
        if (string.IsNullOrWhiteSpace(name))
        {
            return Results.Text("Enter a name.", statusCode: StatusCodes.Status400BadRequest);
        }

        await http.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], "form")));
        return Results.Redirect("/");
    }

    private static async Task<IResult> AddAsync(HttpContext http, [FromForm] string item)
    {
        await http.Session.LoadAsync();
        http.Session.SetString(Basket, http.Session.GetString(Basket) is { } items ? $"{items}, {item}" : item);
        http.Session.SetString(OrderId, Guid.NewGuid().ToString());
        http.Session.Remove(Notice);
        return Results.Redirect("/");
    }

    private static async Task<IResult> OrderAsync(
        HttpContext http,
        [FromForm] Guid id,
        [FromForm] string address,
        ShopContext database,
        HybridCache cache,
        IOutputCacheStore pages,
        IHubContext<OrderHub> hub,
        TimeProvider clock)
    {
        await http.Session.LoadAsync();

        // Each change of the basket has a new ID, so a form orders only what its page has shown.
        string? basket = http.Session.GetString(Basket);
        if (basket is null || http.Session.GetString(OrderId) != id.ToString())
        {
            bool hasEnded = http.Session.GetString(OrderId) is null;
            string refusal = hasEnded ? Ended : "Your basket has changed, so nothing was ordered.";
            Order? stored = await database.Orders.FindAsync(id);
            http.Session.SetString(Notice, stored is null ? refusal : Thank(stored));
            return Results.Redirect("/");
        }

        DateOnly today = DateOnly.FromDateTime(clock.GetUtcNow().UtcDateTime);
        Order order = new(id, today, http.User.Identity!.Name!, basket, address);
        database.Orders.Add(order);
        try
        {
            await database.SaveChangesAsync();
        }
        catch (DbUpdateException) when (database.Orders.Any(stored => stored.Id == order.Id))
        {
            // A double click can reach two instances at once, so the database's key decides.
        }

        http.Session.Remove(Basket);
        http.Session.SetString(Notice, Thank(order));
        await cache.RemoveByTagAsync(Orders);
        await pages.EvictByTagAsync(Orders, CancellationToken.None);
        await hub.Clients.All.SendAsync("Ordered", $"{order.Customer} has ordered {order.Basket}.");
        return Results.Redirect("/");
    }

    private static string Thank(Order order) => $"Thank you. You have ordered {order.Basket}.";
}
