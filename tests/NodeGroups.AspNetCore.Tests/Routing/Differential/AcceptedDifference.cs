namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>A way in which a forwarded request may differ from a direct one.</summary>
/// <param name="Name">The first cell of its row in <c>docs/routing.md</c>.</param>
/// <param name="Pipeline">A fixed pipeline that shows it.</param>
/// <param name="Case">A case that shows it.</param>
/// <param name="Remove">Removes exactly this difference from a comparison.</param>
internal sealed record AcceptedDifference(string Name, string Pipeline, string Case, Action<Comparison> Remove)
{
    private const string Entry = Observation.Entry;
    private const string KestrelError = "Microsoft.AspNetCore.Server.Kestrel[13]";
    private const string UnsupportedError = "NodeGroups.Routing[1852] ";

    private static readonly string[] s_serverFeatures =
    [
        "IBadRequestExceptionFeature", "IConnectionCompleteFeature", "IConnectionEndPointFeature",
        "IConnectionHeartbeatFeature",
        "IConnectionIdFeature", "IConnectionLifetimeFeature", "IConnectionLifetimeNotificationFeature",
        "IConnectionSocketFeature", "IConnectionTransportFeature", "IHttp2StreamIdFeature",
        "IHttpMinRequestBodyDataRateFeature", "IHttpMinResponseDataRateFeature", "IHttpRequestTrailersFeature",
        "IHttpResetFeature", "IHttpResponseTrailersFeature", "IHttpWebTransportFeature", "IMemoryPoolFeature",
        "IPersistentStateFeature", "ISslStreamFeature", "ITlsApplicationProtocolFeature", "ITlsHandshakeFeature",
    ];

    public static IReadOnlyList<AcceptedDifference> All { get; } =
    [
        new("Middleware before routing", "usual", "nothing", RemoveEarlyMiddleware),
        new("Authentication before routing", "early middleware", "signed-in", RemoveEarlyAuthentication),
        new("Reading the body before routing", "early peek", "upload", static run =>
            RemoveRefusal(run, hasCause: run.IsEarly("peeked request") || IsDecompressedAfterBuffering(run))),
        new("Writing the response before routing", "early write", "json", RemoveEarlyWrite),
        new("Windows authentication", "web API", "windows-token", static run =>
            RemoveRefusal(run, hasCause: run.Case.Name == "windows-token")),
        new("Invalid response headers", "usual", "invalid-header", RemoveInvalidHeader),
        new("`BodyWriter.CompleteAsync(exception)`", "web API", "failed-writer", RemoveFailedWriter),
        new("Trailers", "usual", "request-trailers", static run => Replace(run.Direct["trailers"], "True", "False")),
        new("Features of the server", "usual", "features", static run =>
            run.Direct["features"].RemoveAll(s_serverFeatures.Contains)),
        new("Exceptions of the server", "usual", "too-large", RemoveTextsOfExceptions),
        new("Unhandled exceptions", "usual", "throws-after-half", RemoveEventOfUnhandledException),
        new("Spans", "usual", "nothing", RemoveSpanOfHolder),
        new("Metrics of aborted requests", "usual", "vanishes-before-head", RemoveTagsAfterAbort),
    ];

    public override string ToString() => Name;

    private static bool Starts(string line, string start) => line.StartsWith(start, StringComparison.Ordinal);

    private static bool Ends(string line, string end) => line.EndsWith(end, StringComparison.Ordinal);

    private static void Replace(List<string> lines, string old, string replacement)
    {
        for (int i = 0; i < lines.Count; i++)
        {
            lines[i] = lines[i].Replace(old, replacement, StringComparison.Ordinal);
        }
    }

    /// <summary>The entry may run only what the holder runs before routing, too.</summary>
    private static void RemoveEarlyMiddleware(Comparison run)
    {
        run.Forwarded[Entry + "calls"].RemoveAll(call => call.Split(' ')[0] switch
        {
            "enters" => Ends(call, "before routing") && run.Direct["calls"].Contains(call),
            "leaves" => Ends(call, "with 202, started: False"),
            _ => Starts(call, "completed"),
        });
        run.Forwarded[Entry + "metrics"].RemoveAll(metric => Starts(metric, "aspnetcore.routing.")
            || (Starts(metric, "aspnetcore.rate_limiting.") && run.IsEarly("rate limiter")));
    }

    /// <summary>The entry uses the refresh token, so the holder rejects the user.</summary>
    private static void RemoveEarlyAuthentication(Comparison run)
    {
        if (run.IsEarly("authentication"))
        {
            run.Forwarded[Entry + "metrics"].RemoveAll(static metric => Starts(metric, "aspnetcore.authentication."));
            if (run.Forwarded[Entry + "authentication"].Count > 0)
            {
                run.Ignore();
            }
        }
    }

    private static bool IsDecompressedAfterBuffering(Comparison run) => run.Case.Name == "compressed-upload"
        && run.IsEarly("decompression")
        && run.Pipeline.Parts.SkipWhile(static part => part != "buffered request").Contains("decompression");

    /// <summary>The client gets an error, and the entry logs the cause, at most once per minute.</summary>
    private static void RemoveRefusal(Comparison run, bool hasCause)
    {
        if (hasCause && run.Forwarded["client"].Contains("501 Not Implemented")
            && run.Forwarded[Entry + "errors"] is [] or [UnsupportedError])
        {
            run.Ignore();
        }
    }

    private static void RemoveEarlyWrite(Comparison run)
    {
        List<string> received = run.Forwarded["client"];
        if (run.IsEarly("buffered response")
            && (received.SequenceEqual(run.Direct["client"])
                || received.Exists(static line => line is "cut" or "500 Internal Server Error")))
        {
            run.Ignore();
        }
    }

    private static void RemoveFailedWriter(Comparison run)
    {
        if (run.Case.Name == "failed-writer" && run.Forwarded["client"] is [.., "cut"]
            && run.Forwarded["errors"] is [_])
        {
            run.Ignore();
        }
    }

    private static void RemoveInvalidHeader(Comparison run)
    {
        if (run.Case.Name == "invalid-header" && run.Forwarded["client"] is ["500 Internal Server Error", ..]
            && run.Forwarded[Entry + "errors"] is [$"{KestrelError} InvalidOperationException"])
        {
            run.Ignore();
        }
    }

    private static void RemoveTextsOfExceptions(Comparison run)
    {
        foreach (string aspect in (string[])["duration", "metrics", "client"])
        {
            Replace(run.Direct[aspect], "Server.Kestrel.Core.BadHttpRequestException", "Http.BadHttpRequestException");
        }

        Predicate<string> showsMessage = static line => Starts(line, "body System.InvalidOperationException: ");
        if (run.Direct["client"].FindIndex(showsMessage) is >= 0 and int body
            && run.Forwarded["client"].FindIndex(showsMessage) == body)
        {
            run.Forwarded["client"][body] = run.Direct["client"][body];
        }
    }

    private static void RemoveEventOfUnhandledException(Comparison run)
    {
        Replace(run.Forwarded["errors"], "NodeGroups.Routing[1856]", KestrelError);
        if (run.Forwarded["errors"].Exists(static error => Starts(error, KestrelError)))
        {
            run.Forwarded[Entry + "errors"].RemoveAll(static error => error == $"{KestrelError} IOException");
        }
    }

    private static void RemoveSpanOfHolder(Comparison run) =>
        run.Forwarded["spans"].RemoveAll(static span => span == "NodeGroups.ForwardedRequest, parent exported: True");

    /// <summary>The entry measures an aborted request before the holder has finished it.</summary>
    private static void RemoveTagsAfterAbort(Comparison run)
    {
        if (run.Direct["duration"] is [{ } direct] && run.Forwarded["duration"] is [{ } forwarded]
            && forwarded.Contains("status_code=499", StringComparison.Ordinal) && run.Forwarded["client"] is ["cut"]
            && forwarded.Split(' ').Except(direct.Split(' '))
            .All(static tag => Starts(tag, "http.response.") || Starts(tag, "http.route=")))
        {
            run.Forwarded["duration"][0] = direct;
        }
    }
}
