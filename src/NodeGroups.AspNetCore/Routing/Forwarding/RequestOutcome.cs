using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;

namespace NodeGroups.Routing;

/// <summary>What only the holder knows at the end of a forwarded request. It travels in the last frame, because the
/// entry's web host measures the request and has its connection. A copy follows the head, because a stream that its
/// client ends has no last frame.</summary>
internal sealed class RequestOutcome : IHttpMetricsTagsFeature
{
    public const string ErrorTag = "error.type";

    private List<KeyValuePair<string, object?>>? _tags;

    public ICollection<KeyValuePair<string, object?>> Tags => _tags ??= [];

    public bool MetricsDisabled { get; set; }

    /// <summary>Gets or sets the route of an error page that has replaced the request's endpoint.</summary>
    public string? Route { get; set; }

    /// <inheritdoc cref="OutgoingRequest.LateFailure"/>
    public string? LateFailure { get; set; }

    public object? ErrorType => _tags?.Find(static tag => tag.Key == ErrorTag).Value;

    public static string? RouteOf(Endpoint? endpoint) =>
        endpoint?.Metadata.GetMetadata<IRouteDiagnosticsMetadata>()?.Route;

    /// <summary>Lets the entry's web host measure a request as the holder's would have.</summary>
    /// <returns>The <see cref="LateFailure"/>.</returns>
    public static string? Apply(byte[] outcome, HttpContext http)
    {
        if (outcome.Length == 0)
        {
            return null;
        }

        using BinaryReader reader = HeadFormat.CreateReader(outcome);
        string? lateFailure = reader.ReadOptional();
        if (reader.ReadOptional() is { } route)
        {
            http.SetEndpoint(new Endpoint(null, new EndpointMetadataCollection(new RouteMetadata(route)), route));
        }

        if (http.Features.Get<IHttpMetricsTagsFeature>() is { } metric)
        {
            // Middleware before routing has added its tags on the holder, too.
            metric.Tags.Clear();
            metric.MetricsDisabled = reader.ReadBoolean();
            for (int count = reader.Read7BitEncodedInt(); count > 0; count--)
            {
                metric.Tags.Add(new(reader.ReadString(), ReadValue(reader)));
            }
        }

        return lateFailure;
    }

    /// <summary>Tags the metric with an unhandled exception, unless middleware has done so.</summary>
    public void AddError(Exception exception)
    {
        if (ErrorType is null)
        {
            Tags.Add(new(ErrorTag, exception.GetType().FullName));
        }
    }

    /// <returns>No bytes if there is nothing to report.</returns>
    public ReadOnlySpan<byte> Write()
    {
        if (_tags is null && !MetricsDisabled && Route is null && LateFailure is null)
        {
            return [];
        }

        using BinaryWriter writer = HeadFormat.CreateWriter();
        writer.Write(LateFailure ?? "");
        writer.Write(Route ?? "");
        writer.Write(MetricsDisabled);
        writer.Write7BitEncodedInt(Tags.Count);
        foreach ((string name, object? value) in Tags)
        {
            writer.Write(name);
            WriteValue(writer, value);
        }

        return writer.GetWritten();
    }

    /// <remarks>A number keeps its type, or forwarded requests would get a time series of their own.</remarks>
    private static void WriteValue(BinaryWriter writer, object? value)
    {
        if (value is Array items)
        {
            writer.Write((byte)TypeCode.Object);
            writer.Write7BitEncodedInt(items.Length);
            foreach (object? item in items)
            {
                writer.Write(Convert.ToString(item, CultureInfo.InvariantCulture) ?? "");
            }

            return;
        }

        bool keepsType = value is null || (value is IConvertible && value.GetType().IsPrimitive);
        writer.Write((byte)(keepsType ? Convert.GetTypeCode(value) : TypeCode.String));
        writer.Write(Convert.ToString(value, CultureInfo.InvariantCulture) ?? "");
    }

    private static object? ReadValue(BinaryReader reader)
    {
        TypeCode type = (TypeCode)reader.ReadByte();
        if (type == TypeCode.Object)
        {
            return Enumerable.Range(0, reader.Read7BitEncodedInt()).Select(_ => reader.ReadString()).ToArray();
        }

        string text = reader.ReadString();
        return type == TypeCode.Empty ? null : Convert.ChangeType(text, type, CultureInfo.InvariantCulture);
    }

    private sealed record RouteMetadata(string Route) : IRouteDiagnosticsMetadata;
}
