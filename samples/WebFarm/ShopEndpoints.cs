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
    private const string Confirmation = "confirmation";
    private const string Orders = "orders";

    public static void Map(WebApplication shop)
    {
        shop.MapGet("/", ShowAsync);
        shop.MapGet("/orders", (ShopContext database) => database.Orders.CountAsync()).CacheOutput(page => page.Tag(Orders));
        shop.MapPost("/sign-in", SignInAsync);
        shop.MapPost("/basket", AddAsync);
        shop.MapPost("/order", OrderAsync).RequireAuthorization();
    }

    private static async Task<IResult> ShowAsync(
        HttpContext http, HybridCache cache, ShopContext database, IOptionsMonitor<ShopOptions> options)
    {
        await http.Session.LoadAsync();
        int orders = await cache.GetOrCreateAsync(Orders, async token => await database.Orders.CountAsync(token), tags: [Orders]);
        return ShopPage.Render(
            http, http.Session.GetString(Basket), http.Session.GetString(Confirmation), orders, options.CurrentValue.FreeShipping);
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
        return Results.Redirect("/");
    }

    private static async Task<IResult> OrderAsync(
        HttpContext http,
        [FromForm] string address,
        ShopContext database,
        HybridCache cache,
        IOutputCacheStore pages,
        IHubContext<OrderHub> hub,
        TimeProvider clock)
    {
        await http.Session.LoadAsync();
        if (http.Session.GetString(Basket) is not { } basket)
        {
            return Results.Redirect("/");
        }

        DateOnly today = DateOnly.FromDateTime(clock.GetUtcNow().UtcDateTime);
        Order order = new(Guid.Parse(http.Session.GetString(OrderId)!), today, http.User.Identity!.Name!, basket, address);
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
        http.Session.SetString(Confirmation, $"Thank you. You have ordered {basket}.");
        await cache.RemoveByTagAsync(Orders);
        await pages.EvictByTagAsync(Orders, CancellationToken.None);
        await hub.Clients.All.SendAsync("Ordered", $"{order.Customer} has ordered {order.Basket}.");
        return Results.Redirect("/");
    }
}
