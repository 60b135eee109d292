using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace NodeGroups.Routing;

/// <summary>A key with placeholders for route values. Immutable.</summary>
internal sealed class KeyTemplate
{
    /// <summary>Literal text at the even indexes, and the names of route values at the odd ones.</summary>
    private readonly string[] _parts;

    /// <exception cref="ArgumentException">A brace has no partner, or a placeholder is not a plain name.</exception>
    public KeyTemplate(string key)
    {
        _parts = key.Split('{', '}');
        string joined =
            string.Concat(_parts.Select(static (part, index) => int.IsOddInteger(index) ? $"{{{part}}}" : part));
        if (joined != key || !Names.All(static name => name.Length > 0 && !name.AsSpan().ContainsAny(":*?=")))
        {
            throw new ArgumentException(
                $"The key '{key}' is not valid. Put only the name of a route value into braces, as in 'jobs/{{id}}'.",
                nameof(key));
        }
    }

    private IEnumerable<string> Names => _parts.Where(static (_, index) => int.IsOddInteger(index));

    /// <exception cref="InvalidOperationException">The template names a value that the route does not have.</exception>
    public void Check(EndpointBuilder endpoint)
    {
        RoutePattern? pattern = (endpoint as RouteEndpointBuilder)?.RoutePattern;
        if (Names.FirstOrDefault(
            name => pattern?.GetParameter(name) is null && pattern?.Defaults.ContainsKey(name) != true) is { } missing)
        {
            throw new InvalidOperationException(
                $"RouteToHolder uses '{{{missing}}}' in its key, but the route '{pattern?.RawText}' has no such value. "
                + "Use one of the route's parameters, or pass a function that returns null for this route.");
        }
    }

    public string Format(HttpContext http)
    {
        StringBuilder key = new(_parts[0]);
        for (int i = 1; i < _parts.Length; i += 2)
        {
            key.Append(Convert.ToString(http.Request.RouteValues[_parts[i]], CultureInfo.InvariantCulture));
            key.Append(_parts[i + 1]);
        }

        return key.ToString();
    }
}
