using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace NodeGroups.Routing;

/// <summary>The metadata of <c>RouteToHolder</c>, which gives the requests of one endpoint their keys.
/// Immutable.</summary>
/// <param name="convention">The call of <c>RouteToHolder</c>, which can cover many endpoints.</param>
/// <param name="findKey">The application's function, or a template.</param>
/// <param name="endpoint">The endpoint.</param>
internal sealed class KeyRule(KeyConvention convention, Func<HttpContext, string?> findKey, EndpointBuilder endpoint)
{
    private readonly RouteValueSpelling _spelling = new(endpoint);

    public KeyConvention Convention => convention;

    /// <summary>Runs the application's function with the route values, which routing has not set yet.</summary>
    /// <returns>Null if the request can run anywhere.</returns>
    public string? FindKey(HttpContext http, RouteValueDictionary? values)
    {
        RouteValueDictionary before = http.Request.RouteValues;
        http.Request.RouteValues = _spelling.Normalize(values);
        try
        {
            return findKey(http);
        }
        finally
        {
            http.Request.RouteValues = before;
        }
    }
}
