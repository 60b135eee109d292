using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.Extensions.Caching.Distributed;
using NodeGroups;

namespace Deployment;

/// <summary>Keeps sessions and sign-ins in the distributed cache, so that any instance can serve any request.</summary>
internal static class Sessions
{
    private const string Scheme = CookieAuthenticationDefaults.AuthenticationScheme;

    public static void AddSessionsAndSignIn(this WebApplicationBuilder builder)
    {
        // With a seeds folder, the last instance to stop saves the entries there, and the first to start loads them.
        builder.Services.AddNodeGroupsDistributedCache();

        // Behind a proxy with HTTPS, the cookies then never travel without it.
        builder.Services.AddSession(session => session.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest);
        builder.Services.AddAntiforgery(forms => forms.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest);

        builder.Services.AddAuthentication(Scheme).AddCookie();
        builder.Services.AddOptions<CookieAuthenticationOptions>(Scheme).Configure<IDistributedCache>((cookie, cache) =>
        {
            cookie.LoginPath = Shop.Path;
            cookie.SessionStore = new CacheTicketStore(cache); // so that a sign-out ends every copy of the cookie
            cookie.SlidingExpiration = false; // a renewal during the sign-out would store the ticket again
        });
    }
}
