using Microsoft.AspNetCore.Http;

namespace NodeGroups.Routing;

/// <summary>The state of a log scope, with the fields and the text that Kestrel or the web host gives it. A scope from
/// a message template would add that template as a further field.</summary>
internal sealed class RequestScope : List<KeyValuePair<string, object>>
{
    public static RequestScope OfConnection(HttpContext http) => [new("ConnectionId", http.Connection.Id)];

    public static RequestScope OfRequest(HttpContext http) =>
    [
        new("RequestPath", (http.Request.PathBase + http.Request.Path).ToString()),
        new("RequestId", http.TraceIdentifier),
    ];

    public override string ToString() => string.Join(' ', this.Select(static field => $"{field.Key}:{field.Value}"));
}
