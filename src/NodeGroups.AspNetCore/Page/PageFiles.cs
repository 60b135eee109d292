using Microsoft.AspNetCore.Http;

namespace NodeGroups;

/// <summary>Serves the HTML, script and style sheet of the live cluster page.</summary>
/// <remarks>
/// Nothing is inline, because a proxy may add the policy <c>default-src 'self'</c>, which browsers enforce in addition
/// to the page's own.
/// </remarks>
internal static class PageFiles
{
    private const string ScriptType = "text/javascript";

    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
        + "img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static readonly string s_page = Read("cluster.html");
    private static readonly string s_script = Read("cluster.js");
    private static readonly string s_style = Read("cluster.css");
    private static readonly string s_relocation = Read("relocate.js");

    public static Task WritePageAsync(HttpContext http)
    {
        if (http.Request.Query.ContainsKey("relocate"))
        {
            return WriteAsync(http, ScriptType, s_relocation);
        }

        http.Response.Headers.ContentSecurityPolicy = Policy;
        string page = s_page.Replace("FOLDER/", FolderOf(http.Request), StringComparison.Ordinal);
        return WriteAsync(http, "text/html", page);
    }

    public static Task WriteScriptAsync(HttpContext http) => WriteAsync(http, ScriptType, s_script);

    public static Task WriteStyleAsync(HttpContext http) => WriteAsync(http, "text/css", s_style);

    /// <summary>Returns the page's path as a folder. It is relative, as a proxy may have removed a prefix.</summary>
    private static string FolderOf(HttpRequest request)
    {
        string path = (request.PathBase + request.Path).Value ?? string.Empty;
        string name = path[(path.LastIndexOf('/') + 1)..];
        return name.Length == 0 ? string.Empty : $"{Uri.EscapeDataString(name)}/";
    }

    private static Task WriteAsync(HttpContext http, string type, string text)
    {
        http.Response.ContentType = $"{type}; charset=utf-8";
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        return http.Response.WriteAsync(text, http.RequestAborted);
    }

    private static string Read(string resource)
    {
        using StreamReader reader = new(typeof(PageFiles).Assembly.GetManifestResourceStream(resource)!);
        return reader.ReadToEnd();
    }
}
