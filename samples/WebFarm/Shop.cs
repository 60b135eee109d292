using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.SignalR;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Caching.Distributed;
using NodeGroups;

namespace WebFarm;

/// <summary>One instance of the shop. It is made in two steps, so that a test cluster can run it, too.</summary>
public static class Shop
{
    public static WebApplicationBuilder Create(string[] args)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
        IServiceCollection services = builder.Services;
        services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
        services.AddDbContext<ShopContext>(database => database.UseSqlite(builder.Configuration.GetConnectionString("Shop")));
        services.AddSingleton(TimeProvider.System);

        // Sign-in and forms need one key ring that outlives all instances.
        services.AddDataProtection().SetApplicationName("shop").PersistKeysToDbContext<ShopContext>();
        services.AddAuthorization().AddAntiforgery().AddAuthentication().AddCookie(cookie => cookie.LoginPath = "/");

        services.AddNodeGroupsDistributedCache().AddSession();
        services.AddOptions<CookieAuthenticationOptions>(CookieAuthenticationDefaults.AuthenticationScheme)
            .Configure<IDistributedCache>((cookie, cache) =>
            {
                cookie.SessionStore = new CacheTicketStore(cache);
                cookie.SlidingExpiration = false; // a renewal during the sign-out would store the ticket again
            });

        services.AddNodeGroupsRouting().AddSignalR().AddNodeGroups();
        services.AddHybridCache().AddNodeGroups();
        services.AddNodeGroupsOutputCache();
        services.AddScoped<NightlyReport>().AddNodeGroupsCronJob("nightly-report", "0 2 * * *", TimeZoneInfo.Utc,
            (NightlyReport report, DateTimeOffset due, CancellationToken stop) => report.WriteAsync(due, stop));

        // Bound as options, a mistyped value is refused, and the last good one stays.
        services.Configure<ShopOptions>(builder.Configuration.GetSection("Shop"));
        builder.AddSharedConfiguration("Shop");
        return builder;
    }

    public static WebApplication Build(WebApplicationBuilder builder)
    {
        WebApplication shop = builder.Build();
        using (IServiceScope scope = shop.Services.CreateScope())
        {
            scope.ServiceProvider.GetRequiredService<ShopContext>().Database.EnsureCreated();
        }

        // The sign-in form of a second window has the token of an anonymous visitor, which is no longer valid.
        shop.Use((http, next) => http.Request.Path == "/sign-in" && http.User.Identity?.IsAuthenticated == true
            ? Results.Redirect("/").ExecuteAsync(http)
            : next(http));
        shop.UseSession().UseAntiforgery().UseOutputCache();
        shop.MapHub<OrderHub>("/news");
        ShopEndpoints.Map(shop);
        return shop;
    }
}

internal sealed class ShopOptions
{
    public bool FreeShipping { get; set; }
}

/// <summary>Tells all visitors of each order.</summary>
internal sealed class OrderHub : Hub;
