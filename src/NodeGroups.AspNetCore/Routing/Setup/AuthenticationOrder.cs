using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Routing;

/// <summary>Finds authentication that the framework itself has put before routing, where it would run on both the
/// entry and the holder. .NET 10 does that if an application calls <c>UseRouting</c> but not
/// <c>UseAuthentication</c>.</summary>
/// <remarks>Each of those methods adds a key to its builder's properties, which keep their order. The web host's
/// builder has the keys of the framework's middleware first, and then copies of the application's. Any other order or
/// a missing key lets the application start.</remarks>
internal static class AuthenticationOrder
{
    private const string AuthenticationKey = "__AuthenticationMiddlewareSet";
    private const string RoutingKey = "__UseRouting";

    /// <param name="host">The web host's builder, after the application has been added to it.</param>
    /// <exception cref="InvalidOperationException">A forwarded request would be authenticated twice.</exception>
    public static void Check(IApplicationBuilder host)
    {
        // The middleware authenticates only with a default scheme. A single scheme is the default.
        bool hasScheme = host.ApplicationServices.GetService<IOptions<AuthenticationOptions>>()?.Value
            is { SchemeMap.Count: 1 } or { DefaultScheme: not null } or { DefaultAuthenticateScheme: not null };

        // The keys before the application's entry are those of startup filters.
        KeyValuePair<string, object?>[] fromFramework =
            [.. host.Properties.SkipWhile(static property => property.Value is not WebApplication)];
        if (hasScheme
            && fromFramework is [{ Value: IApplicationBuilder application }, ..]
            && HasOrder(fromFramework, AuthenticationKey, RoutingKey)
            && HasOrder(application.Properties, RoutingKey, AuthenticationKey))
        {
            throw new InvalidOperationException(
                "The application calls UseRouting but not UseAuthentication, so ASP.NET Core authenticates before "
                + "routing. A request for a hub or a routed endpoint would be authenticated on two instances, which "
                + "can sign the user out. Add the line app.UseAuthentication(); after app.UseRouting(); and before "
                + "app.UseAuthorization();");
        }
    }

    private static bool HasOrder(IEnumerable<KeyValuePair<string, object?>> properties, string first, string second) =>
        properties.Select(static property => property.Key).SkipWhile(key => key != first).Contains(second);
}
