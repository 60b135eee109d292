using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.DataProtection;
using NodeGroups;

namespace BlazorApp;

/// <summary>Puts one instance of the application together.</summary>
public static class BlazorInstance
{
    private static readonly EphemeralDataProtectionProvider s_keyRing = new();

    public static WebApplication Build(params string[] args)
    {
        // Blazor's script is found through the application's name, which would otherwise be the test runner's.
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { Args = args, ApplicationName = nameof(BlazorApp) });
        builder.WebHost.UseStaticWebAssets();

        // Behind a proxy, one instance renders a page, and another may run its circuit.
        builder.Services.AddSingleton<IDataProtectionProvider>(s_keyRing);
        builder.Services.AddRazorComponents().AddInteractiveServerComponents();
        builder.Services.AddSingleton<CircuitHandler, ClosedCircuits>();
        builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
        builder.Services.AddNodeGroupsRouting().AddSignalR().AddNodeGroups();

        WebApplication app = builder.Build();
        app.UseAntiforgery();
        app.MapStaticAssets();
        app.MapRazorComponents<App>().AddInteractiveServerRenderMode();
        app.MapHub<NewsHub>("/news");
        return app;
    }
}
