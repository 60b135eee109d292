using Microsoft.AspNetCore.Http;

namespace NodeGroups.Routing;

/// <summary>Finds the instance on which a request has to run, and has it sent there. Only the instance with the
/// client's connection forwards, so a request makes at most one hop. Thread-safe.</summary>
/// <param name="node">This node.</param>
/// <param name="holders">The keys.</param>
/// <param name="forwarder">Sends requests.</param>
/// <param name="time">The clock.</param>
/// <param name="diagnostics">The log and the metrics.</param>
/// <param name="stopping">Cancelled when the application starts to shut down.</param>
internal sealed class RequestRouter(
    INode node,
    Holders holders,
    RequestForwarder forwarder,
    TimeProvider time,
    RoutingDiagnostics diagnostics,
    CancellationToken stopping)
{
    private const int ImmediateRetries = 4;

    private readonly HolderCache _cache = new(time, holders);

    /// <returns>Whether the request runs here. If not, the route says what to do instead.</returns>
    public ValueTask<bool> RouteAsync(HttpContext http, RequestRoute route, Endpoint endpoint)
    {
        bool hasToken = HubRoutes.HasToken(http.Request, endpoint);
        if (route.Key is null)
        {
            return RouteWithoutKeyAsync(http, route, endpoint, hasToken);
        }

        KeyHash key = KeyHash.Of(route.Key);
        if (hasToken)
        {
            return RouteToConnectionAsync(http, route, endpoint, key);
        }

        return HubRoutes.IsHub(endpoint) ? PlaceConnectionAsync(http, route, key) : RouteByKeyAsync(http, route, key);
    }

    private static bool Refuse(RequestRoute route)
    {
        route.IsRefused = true;
        return false;
    }

    /// <returns>The instance that a token or a cookie names; none if the request can run anywhere.</returns>
    private NodeId FindInstance(HttpRequest request, Endpoint endpoint, bool hasToken)
    {
        if (hasToken)
        {
            return HubRoutes.FindInstanceOfToken(request);
        }

        IEnumerable<NodeId> named = HubRoutes.IsForCircuits(endpoint) ? CircuitCookies.Read(request) : [];
        return named.FirstOrDefault(instance => instance == node.Id || forwarder.CanReach(instance), NodeId.None);
    }

    private async ValueTask<bool> RouteWithoutKeyAsync(
        HttpContext http, RequestRoute route, Endpoint endpoint, bool hasToken)
    {
        NodeId instance = FindInstance(http.Request, endpoint, hasToken);
        if (instance == node.Id && hasToken)
        {
            HubRoutes.RemoveInstanceFromToken(http.Request, instance);
            return true;
        }

        if (route.IsForwarded)
        {
            // A new connection must not start on an instance that is closing its connections.
            return (instance == node.Id && !stopping.IsCancellationRequested) || Refuse(route);
        }

        // For an unknown instance, SignalR answers here as it does for any connection that has ended.
        bool isEndless = HubRoutes.IsHub(endpoint) && !HttpMethods.IsPost(http.Request.Method)
            && !HttpMethods.IsDelete(http.Request.Method);
        return instance.IsNone || !await forwarder.TryForwardAsync(http, route, instance, isEndless).ConfigureAwait(false);
    }

    /// <summary>Routes a hub's negotiation, or the socket of a client that skips it.</summary>
    /// <remarks>At a shutdown, SignalR closes only the connections that it has then. A later one would keep its key
    /// from the clients that reconnect.</remarks>
    private async ValueTask<bool> PlaceConnectionAsync(HttpContext http, RequestRoute route, KeyHash key)
    {
        bool runsHere = await RouteByKeyAsync(http, route, key).ConfigureAwait(false);
        if (!runsHere || !stopping.IsCancellationRequested)
        {
            return runsHere;
        }

        route.ReleaseKey();
        route.FailureStatus = StatusCodes.Status503ServiceUnavailable;
        return route.IsForwarded && Refuse(route);
    }

    /// <summary>Routes a later request of a hub connection by its token. It never takes the key, so a connection whose
    /// key has moved is unknown here, and its client negotiates again.</summary>
    private async ValueTask<bool> RouteToConnectionAsync(
        HttpContext http, RequestRoute route, Endpoint endpoint, KeyHash key)
    {
        if (!await RouteWithoutKeyAsync(http, route, endpoint, hasToken: true).ConfigureAwait(false))
        {
            return false;
        }

        // These two only end a connection, so they need no key.
        bool isLastPoll = stopping.IsCancellationRequested && HubRoutes.IsLongPoll(http.Request);
        if (isLastPoll || HttpMethods.IsDelete(http.Request.Method))
        {
            return true;
        }

        bool mayRun = !stopping.IsCancellationRequested || HttpMethods.IsPost(http.Request.Method);
        if (mayRun && await holders.PinIfHereAsync(key, http.RequestAborted).ConfigureAwait(false) is { } pin)
        {
            route.PinKey(pin, http, isOfConnection: true);
        }
        else
        {
            route.Substitute = Results.NotFound().ExecuteAsync;
        }

        return true;
    }

    private async ValueTask<bool> RouteByKeyAsync(HttpContext http, RequestRoute route, KeyHash key)
    {
        if (holders.TryPin(key) is { } pin)
        {
            route.PinKey(pin, http);
            return true;
        }

        if (route.IsForwarded)
        {
            return Refuse(route);
        }

        try
        {
            return await FindHolderAsync(http, route, key).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is TimeoutException or InvalidOperationException)
        {
            diagnostics.OnUnavailable(exception.Message);
        }
        catch (OperationCanceledException) when (route.Arrival!.Aborted.IsCancellationRequested)
        {
            // The client is gone.
        }

        route.FailureStatus = StatusCodes.Status503ServiceUnavailable;
        return false;
    }

    /// <returns>Whether this instance has become the holder.</returns>
    private async ValueTask<bool> FindHolderAsync(HttpContext http, RequestRoute route, KeyHash key)
    {
        long started = time.GetTimestamp();
        CancellationToken aborted = route.Arrival!.Aborted;
        if (_cache.Find(key, started) is { IsNone: false } cached
            && await TryForwardAsync(cached).ConfigureAwait(false))
        {
            return false;
        }

        for (int attempt = 0; time.GetElapsedTime(started) < Holders.Timeout; attempt++)
        {
            KeyLocation location = await holders.LocateAsync(key, isRequest: true, started, aborted)
                .ConfigureAwait(false);
            if (location.Pin is { } pin)
            {
                route.PinKey(pin, http);
                return true;
            }

            _cache.Set(key, location.Holder, time.GetTimestamp());
            if (await TryForwardAsync(location.Holder).ConfigureAwait(false))
            {
                return false;
            }

            // The first refusals usually mean that the holder has just released the key.
            if (attempt >= ImmediateRetries)
            {
                await Task.Delay(Holders.RetryDelay, time, aborted).ConfigureAwait(false);
            }
        }

        throw new TimeoutException($"The holder of its key did not accept it within {Holders.Timeout.TotalSeconds} seconds.");

        async ValueTask<bool> TryForwardAsync(NodeId holder)
        {
            bool isEndless = HttpMethods.IsGet(http.Request.Method) && http.Request.Headers.Accept == "text/event-stream";
            long sentAt = time.GetTimestamp();
            bool isHandled = await forwarder.TryForwardAsync(http, route, holder, isEndless).ConfigureAwait(false);
            if (route.Outgoing is null)
            {
                _cache.Remove(key);
            }
            else
            {
                _cache.Set(key, holder, sentAt);
            }

            return isHandled;
        }
    }
}
