using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc.Abstractions;
using Microsoft.AspNetCore.Mvc.ModelBinding;
using Microsoft.AspNetCore.Mvc.RazorPages;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Routing;

/// <summary>Writes the integers and GUIDs among an endpoint's route values as <c>$"{id}"</c> writes them, so that
/// <c>/rooms/007</c> and <c>/rooms/7</c> have one key. Immutable.</summary>
/// <remarks>Other types stay as written, because the application may format them in any way.</remarks>
internal sealed class RouteValueSpelling
{
    private static readonly string[] s_integerConstraints = ["int", "long", "min", "max", "range"];

    private readonly List<(string Name, bool IsGuid)> _values = [];

    public RouteValueSpelling(EndpointBuilder endpoint)
    {
        // The route of a fallback is unknown here, and can supply any value.
        RoutePattern? pattern = (endpoint as RouteEndpointBuilder)?.RoutePattern;
        foreach (string name in pattern?.Parameters.Select(static parameter => parameter.Name)
            ?? FindBoundValues(endpoint).Select(static bound => bound.Name))
        {
            string?[] constraints =
                [.. pattern?.GetParameter(name)!.ParameterPolicies.Select(static one => one.Content?.Split('(')[0])
                    ?? []];
            Type? type = FindBoundValues(endpoint)
                .FirstOrDefault(bound => name.Equals(bound.Name, StringComparison.OrdinalIgnoreCase)).Type;
            type = type is null ? null : Nullable.GetUnderlyingType(type) ?? type;
            bool isGuid = type == typeof(Guid) || constraints.Contains("guid", StringComparer.OrdinalIgnoreCase);
            bool hasIntegerType =
                type is { IsEnum: false } && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64;
            if (isGuid || hasIntegerType
                || constraints.Intersect(s_integerConstraints, StringComparer.OrdinalIgnoreCase).Any())
            {
                _values.Add((name, isGuid));
            }
        }
    }

    /// <summary>Returns a copy of the values, because the endpoint gets them as the client has written them.</summary>
    public RouteValueDictionary Normalize(RouteValueDictionary? values)
    {
        RouteValueDictionary copy = new(values);
        foreach ((string name, bool isGuid) in _values)
        {
            string? text = copy[name] as string;
            if (isGuid && Guid.TryParse(text, out Guid guid))
            {
                copy[name] = guid.ToString();
            }
            else if (!isGuid && Int128.TryParse(text, CultureInfo.InvariantCulture, out Int128 number))
            {
                copy[name] = number.ToString(CultureInfo.InvariantCulture);
            }
        }

        return copy;
    }

    /// <summary>Returns the names and types of all that a handler, an action or a Razor page can bind.</summary>
    private static IEnumerable<(string Name, Type? Type)> FindBoundValues(EndpointBuilder endpoint)
    {
        foreach (IParameterBindingMetadata parameter in endpoint.Metadata.OfType<IParameterBindingMetadata>())
        {
            IFromRouteMetadata? source =
                parameter.ParameterInfo.GetCustomAttributes(inherit: true).OfType<IFromRouteMetadata>()
                    .FirstOrDefault();
            yield return (source?.Name ?? parameter.Name, parameter.ParameterInfo.ParameterType);
        }

        ParameterDescriptor[] parameters = [.. endpoint.Metadata.OfType<ActionDescriptor>().SelectMany(FindParameters)
            .Where(static parameter => CanComeFromRoute(parameter.BindingInfo?.BindingSource))];
        foreach (ParameterDescriptor parameter in parameters)
        {
            yield return (parameter.BindingInfo?.BinderModelName ?? parameter.Name, parameter.ParameterType);
        }

        IModelMetadataProvider? models = endpoint.ApplicationServices.GetService<IModelMetadataProvider>();
        foreach (ModelMetadata property in parameters.SelectMany(
            one => models?.GetMetadataForProperties(one.ParameterType) ?? []))
        {
            yield return (property.BinderModelName ?? property.PropertyName!, property.ModelType);
        }
    }

    private static bool CanComeFromRoute(BindingSource? source) =>
        source?.CanAcceptDataFrom(BindingSource.Path) != false;

    private static IEnumerable<ParameterDescriptor> FindParameters(ActionDescriptor action) =>
    [
        .. action.Parameters,
        .. action.BoundProperties,
        .. (action as CompiledPageActionDescriptor)?.HandlerMethods.SelectMany(static handler => handler.Parameters)
        ?? [],
    ];
}
