using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace NodeGroups.Routing;

/// <summary>The feature that records where a request runs. Routing decides that, and the outermost middleware acts on
/// it.</summary>
/// <param name="arrival">The request before any middleware; null if another instance has forwarded it.</param>
internal sealed class RequestRoute(Arrival? arrival)
{
    private CancellationTokenRegistration _cutIfLost;

    public Arrival? Arrival => arrival;

    public bool IsForwarded => arrival is null;

    /// <summary>Gets or sets the routed endpoint that the request has matched; null before that. Later matches are for
    /// error pages.</summary>
    public Endpoint? Endpoint { get; set; }

    /// <summary>Gets or sets the request's key; null for none.</summary>
    public string? Key { get; set; }

    /// <summary>Gets or sets whether this instance refuses a forwarded request.</summary>
    public bool IsRefused { get; set; }

    /// <summary>Gets or sets the request on another instance, whose response has started.</summary>
    public OutgoingRequest? Outgoing { get; set; }

    /// <summary>Gets or sets the status with which this instance answers in place of the application.</summary>
    public int? FailureStatus { get; set; }

    /// <summary>Gets or sets what runs here in place of the endpoint's handler, after the endpoint's
    /// middleware.</summary>
    public RequestDelegate? Substitute { get; set; }

    /// <summary>Gets the pin of the request's key; null for none.</summary>
    public KeyPin? Pin { get; private set; }

    /// <summary>Returns whether a request has run already, and is now matched with an error page.</summary>
    public static bool IsErrorPage(IFeatureCollection features) =>
        features.Get<IExceptionHandlerFeature>() is not null || features.Get<IStatusCodeReExecuteFeature>() is not null;

    /// <summary>Pins a key until <see cref="ReleaseKey"/>.</summary>
    /// <remarks>A socket, an event stream or a hub's long poll whose key is lost would wait for commands that go
    /// elsewhere. So it is cut, and its client reconnects to the new holder.</remarks>
    public void PinKey(KeyPin pin, HttpContext http, bool isOfConnection = false)
    {
        Pin = pin;
        _cutIfLost = pin.Lost.UnsafeRegister(isOfConnection ? Cut : CutIfStreaming, http);

        static void Cut(object? http) => ((HttpContext)http!).Abort();

        static void CutIfStreaming(object? http)
        {
            if (((HttpContext)http!).Response.HasStarted)
            {
                Cut(http);
            }
        }
    }

    public void ReleaseKey()
    {
        _cutIfLost.Dispose();
        Pin?.Dispose();
        Pin = null;
    }
}
