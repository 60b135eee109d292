using System.Diagnostics;
using System.Text;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Converts between the state and baggage of an activity and their headers, through the application's
/// <see cref="DistributedContextPropagator"/>. That is application code, so its exceptions are only logged.</summary>
internal static class TracePropagation
{
    private const string ParentHeader = "traceparent";
    private const string StateHeader = "tracestate";
    private const string BaggageHeader = "baggage";

    /// <summary>The name under which the propagator from before .NET 10 writes baggage.</summary>
    private const string LegacyBaggageHeader = "Correlation-Context";

    /// <summary>Returns the headers of an activity. Entries that do not fit are omitted and counted.</summary>
    /// <param name="activity">The activity.</param>
    /// <param name="limit">The most characters of both headers together.</param>
    /// <param name="node">The tag of the node in metrics.</param>
    /// <returns>Null if there is nothing to send.</returns>
    public static TraceHeaders? Inject(Activity activity, int limit, in KeyValuePair<string, object?> node)
    {
        if (string.IsNullOrEmpty(activity.TraceStateString) && !activity.Baggage.Any())
        {
            return null;
        }

        Carrier carrier = new();
        RuntimeDiagnostics.Guard(
            (activity, carrier),
            static both => DistributedContextPropagator.Current.Inject(both.activity, both.carrier, Set));

        // The state gets at most half of the space, so that it cannot displace the application's baggage.
        string state = Fit(carrier.State, limit / 2);
        string baggage = Fit(carrier.Baggage, limit - state.Length);

        // The propagator has limits of its own. If it wrote nothing at all, the application has turned it off.
        TraceHeaders headers = new(state, baggage);
        int offered = TraceHeaders.CountEntries(carrier.State) + (carrier.Parent is null ? 0 : activity.Baggage.Count());
        RuntimeDiagnostics.TraceEntriesOmitted(node, offered - headers.Entries);
        return headers.Length > 0 ? headers : null;
    }

    /// <summary>Reads the trace context that another node has sent; the default value if it is none.</summary>
    public static ActivityContext ExtractContext(string parent, TraceHeaders? headers)
    {
        string? state = headers is { State.Length: > 0 } ? ExtractState(parent, headers) : null;
        return ActivityContext.TryParse(parent, state, isRemote: true, out ActivityContext context) ? context : default;
    }

    /// <summary>Adds the baggage that another node has sent to an activity.</summary>
    public static void ExtractBaggage(TraceHeaders? headers, Activity activity)
    {
        if (headers is { Baggage.Length: > 0 })
        {
            RuntimeDiagnostics.Guard((activity, carrier: new Carrier { Baggage = headers.Baggage }), static both =>
            {
                foreach ((string key, string? value) in
                    DistributedContextPropagator.Current.ExtractBaggage(both.carrier, Get) ?? [])
                {
                    both.activity.AddBaggage(key, value);
                }
            });
        }
    }

    private static string? ExtractState(string parent, TraceHeaders headers)
    {
        string? state = null;
        RuntimeDiagnostics.Guard(
            new Carrier { Parent = parent, State = headers.State },
            carrier => DistributedContextPropagator.Current.ExtractTraceIdAndState(carrier, Get, out _, out state));
        return state;
    }

    /// <summary>Keeps the entries of a header that fit. A large entry does not displace smaller ones.</summary>
    private static string Fit(string header, int limit)
    {
        if (header.Length <= limit && WireLimits.IsHeaderText(header))
        {
            return header;
        }

        StringBuilder kept = new();
        foreach (Range range in header.AsSpan().Split(','))
        {
            ReadOnlySpan<char> entry = header.AsSpan(range).Trim();
            string separator = kept.Length > 0 ? "," : string.Empty;
            if (kept.Length + separator.Length + entry.Length <= limit && WireLimits.IsHeaderText(entry))
            {
                kept.Append(separator).Append(entry);
            }
        }

        return kept.ToString();
    }

    private static void Set(object? carrier, string name, string value)
    {
        Carrier fields = (Carrier)carrier!;
        switch (name)
        {
            case ParentHeader:
                fields.Parent = value;
                break;
            case StateHeader:
                fields.State = value;
                break;
            case BaggageHeader or LegacyBaggageHeader:
                fields.Baggage = value;
                break;
        }
    }

    private static void Get(object? carrier, string name, out string? value, out IEnumerable<string>? values)
    {
        Carrier fields = (Carrier)carrier!;
        values = null;
        value = name switch
        {
            ParentHeader => fields.Parent,
            StateHeader => fields.State,
            BaggageHeader => fields.Baggage,
            _ => null,
        };
    }

    private sealed class Carrier
    {
        public string? Parent { get; set; }

        public string State { get; set; } = string.Empty;

        public string Baggage { get; set; } = string.Empty;
    }
}
