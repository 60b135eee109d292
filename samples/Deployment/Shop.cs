using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Mvc;

namespace Deployment;

/// <summary>Sign-in, sign-out and a basket. They stand for your application, and do not know of other instances.</summary>
internal static class Shop
{
    public const string Path = "/shop";

    private const string Basket = "basket";

    public static void MapShop(this WebApplication app)
    {
        RouteGroupBuilder shop = app.MapGroup(Path);
        shop.MapGet("", async (HttpContext http, CancellationToken ct) => ShopPage.Render(http, await ReadBasketAsync(http, ct)));
        shop.MapPost("/sign-in", SignInAsync);
        shop.MapPost("/basket", AddAsync).RequireAuthorization();
        shop.MapPost("/sign-out", SignOutAsync);
    }

    /// <summary>Believes any name. A real shop checks a password here.</summary>
    private static async Task<IResult> SignInAsync(HttpContext http, [FromForm] string name)
    {
        await http.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], "form")));
        return Results.Redirect(Path);
    }

    private static async Task<IResult> AddAsync(HttpContext http, [FromForm] string item, CancellationToken ct)
    {
        http.Session.SetString(Basket, string.Join('\n', [.. await ReadBasketAsync(http, ct), item]));
        await http.Session.CommitAsync(ct); // or a failed write is only logged
        return Results.Redirect(Path);
    }

    /// <summary>It takes the form, because only then does ASP.NET Core check the token against forged requests.</summary>
    private static async Task<IResult> SignOutAsync(HttpContext http, IFormCollection form, CancellationToken ct)
    {
        await http.SignOutAsync();
        await http.Session.LoadAsync(ct);
        http.Session.Clear();
        await http.Session.CommitAsync(ct);
        return Results.Redirect(Path);
    }

    private static async Task<string[]> ReadBasketAsync(HttpContext http, CancellationToken ct)
    {
        await http.Session.LoadAsync(ct); // or a timeout looks like an empty session
        return http.Session.GetString(Basket)?.Split('\n') ?? [];
    }
}
