namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>An application, as the names of its <see cref="PipelineParts"/> in order.</summary>
internal sealed record Pipeline(string Name, params string[] Parts)
{
    private static readonly string[] s_optional =
    [
        "exception handler", "status pages", "forwarded headers", "hsts", "http logging", "decompression",
        "compression", "response cache", "output cache", "localization", "cookie policy", "session", "cors",
        "rate limiter", "timeouts", "static files", "buffered request", "peeked request", "buffered response",
        "late header", "deadline", "metric tag", "negotiate",
    ];

    /// <summary>They change what is matched, so the framework's guide puts them before routing.</summary>
    private static readonly string[] s_rewriting = ["method override", "rewriter", "path base"];

    /// <summary>Gets the framework's middleware in the order of its guide.</summary>
    public static Pipeline Usual { get; } = new(
        "usual",
        "exception handler", "status pages", "forwarded headers", "hsts", "http logging", "static files", "rewriter",
        "method override", "cookie policy", "deadline", "path base", "routing", "timeouts", "decompression",
        "rate limiter", "localization", "cors", "cookies", "negotiate", "authentication", "authorization",
        "antiforgery", "session", "output cache", "compression", "metric tag", "sockets", "controllers", "pages",
        "blazor");

    /// <summary>Gets the SDK's templates, and pipelines with the usual mistakes.</summary>
    public static IEnumerable<Pipeline> Fixed =>
    [
        Usual,
        new("web API", "https", "sockets"),
        new("MVC", "exception handler", "hsts", "https", "routing", "authorization", "controllers"),
        new("MVC with sign-in", "cookies", "exception handler", "hsts", "https", "routing", "authorization",
            "controllers"),
        new("Razor Pages with sign-in", "cookies", "exception handler", "hsts", "https", "routing", "authorization",
            "pages"),
        new("Blazor with sign-in", "cookies", "exception handler", "hsts", "status pages", "https", "antiforgery",
            "blazor"),
        new("development", "development", "https", "peeked request", "late header"),
        new("early middleware", "exception handler", "timeouts", "cookies", "authentication", "decompression",
            "buffered request", "routing", "authorization"),
        new("early peek", "peeked request", "routing"),
        new("early write", "buffered response", "routing"),
    ];

    /// <summary>Chooses some middleware, in any order that is valid on one instance.</summary>
    public static Pipeline Create(Random random)
    {
        List<string> parts = [.. s_optional.Where(_ => random.Next(3) == 0).Append("sockets")];
        random.Shuffle(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(parts));
        bool callsRouting = random.Next(3) > 0;
        int routing = callsRouting ? Insert("routing", 0, parts.Count) : -1;
        int previous = -1;
        foreach (string rewriting in s_rewriting.Where(_ => callsRouting && random.Next(3) == 0))
        {
            previous = Insert(rewriting, previous + 1, routing++);
        }

        if (parts.Contains("negotiate") || random.Next(2) == 0)
        {
            int authentication = random.Next(3) == 0 ? -1 : Insert("authentication", 0, parts.Count);
            int authorization =
                Insert("authorization", Math.Max(authentication, parts.IndexOf("routing")) + 1, parts.Count);
            Insert("antiforgery", authorization + 1, parts.Count);
            parts.Add("cookies");
        }

        parts.AddRange(((string[])["development", "controllers", "pages"]).Where(_ => random.Next(6) == 0));
        return new Pipeline(string.Join(", ", parts), [.. parts]);

        int Insert(string part, int first, int last)
        {
            int index = random.Next(first, last + 1);
            parts.Insert(index, part);
            return index;
        }
    }

    public bool Has(string part) => Parts.Contains(part);

    /// <summary>Adds the line that the error at startup asks for.</summary>
    public Pipeline WithAuthentication() => this with
    {
        Parts = [.. Parts.SelectMany(
            static part => part == "authorization" ? ["authentication", part] : (string[])[part])],
    };

    public override string ToString() => Name;
}
