using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace NodeGroups.Routing;

/// <summary>The metadata of <c>RouteToHolder</c>: a key with placeholders for route values. Immutable.</summary>
internal sealed class KeyTemplate
{
    private static readonly string[] s_integerConstraints = ["int", "long", "min", "max", "range"];

    /// <summary>Literal text at the even indexes, and the names of route values at the odd ones.</summary>
    private readonly string[] _parts;
    private readonly ValueKind[] _kinds;

    /// <exception cref="InvalidOperationException">The template names a value that the route does not have.</exception>
    public KeyTemplate(string[] parts, EndpointBuilder endpoint)
    {
        _parts = parts;
        _kinds = [.. parts.Select((part, index) => int.IsOddInteger(index) ? FindKind(part, endpoint) : ValueKind.Text)];
    }

    private enum ValueKind
    {
        Text,
        Integer,
        Guid,
    }

    /// <summary>Splits a template into literal text and names.</summary>
    /// <exception cref="ArgumentException">A brace has no partner, or a placeholder is not a plain name.</exception>
    public static string[] Split(string key)
    {
        string[] parts = key.Split('{', '}');
        string joined = string.Concat(parts.Select(static (part, index) => int.IsOddInteger(index) ? $"{{{part}}}" : part));
        bool hasPlainNames = parts.Where(static (_, index) => int.IsOddInteger(index))
            .All(static name => name.Length > 0 && !name.AsSpan().ContainsAny(":*?="));
        return joined == key && hasPlainNames ? parts : throw new ArgumentException(
            $"The key '{key}' is not valid. Put only the name of a route value into braces, as in 'jobs/{{id}}'.",
            nameof(key));
    }

    /// <summary>Returns the key of a request. Numbers and GUIDs are written as <c>$"{id}"</c> writes them, so that
    /// <c>/rooms/007</c> and <c>/rooms/7</c> have one holder.</summary>
    public string Format(RouteValueDictionary? values)
    {
        StringBuilder key = new(_parts[0]);
        for (int i = 1; i < _parts.Length; i += 2)
        {
            string? value = Convert.ToString(values?[_parts[i]], CultureInfo.InvariantCulture);
            key.Append(Normalize(value, _kinds[i])).Append(_parts[i + 1]);
        }

        return key.ToString();
    }

    private static string? Normalize(string? value, ValueKind kind) => kind switch
    {
        ValueKind.Integer when Int128.TryParse(value, CultureInfo.InvariantCulture, out Int128 number) =>
            number.ToString(CultureInfo.InvariantCulture),
        ValueKind.Guid when Guid.TryParse(value, out Guid guid) => guid.ToString(),
        _ => value,
    };

    private static ValueKind FindKind(string name, EndpointBuilder endpoint)
    {
        RoutePattern? pattern = (endpoint as RouteEndpointBuilder)?.RoutePattern;
        if (pattern is null || (pattern.GetParameter(name) is null && !pattern.Defaults.ContainsKey(name)))
        {
            throw new InvalidOperationException(
                $"RouteToHolder uses '{{{name}}}' in its key, but the route '{pattern?.RawText}' has no such value. "
                + "Use the name of one of the route's parameters.");
        }

        string?[] constraints =
            [.. (pattern.GetParameter(name)?.ParameterPolicies ?? []).Select(static policy => policy.Content?.Split('(')[0])];
        Type? type = FindParameterType(name, endpoint);
        if (type == typeof(Guid) || constraints.Contains("guid", StringComparer.OrdinalIgnoreCase))
        {
            return ValueKind.Guid;
        }

        bool isIntegerType = type is { IsEnum: false } && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64;
        return isIntegerType || constraints.Intersect(s_integerConstraints, StringComparer.OrdinalIgnoreCase).Any()
            ? ValueKind.Integer
            : ValueKind.Text;
    }

    /// <summary>Returns the type as which a handler of a minimal API takes a route value.</summary>
    private static Type? FindParameterType(string name, EndpointBuilder endpoint)
    {
        Type? type = endpoint.Metadata.OfType<IParameterBindingMetadata>()
            .FirstOrDefault(parameter => NameInRoute(parameter).Equals(name, StringComparison.OrdinalIgnoreCase))
            ?.ParameterInfo.ParameterType;
        return type is null ? null : Nullable.GetUnderlyingType(type) ?? type;

        static string NameInRoute(IParameterBindingMetadata parameter) =>
            parameter.ParameterInfo.GetCustomAttributes(inherit: true).OfType<IFromRouteMetadata>().FirstOrDefault()?.Name
            ?? parameter.Name;
    }
}
