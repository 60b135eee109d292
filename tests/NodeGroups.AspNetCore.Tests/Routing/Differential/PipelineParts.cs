using System.IO.Pipelines;
using System.Security.Claims;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.HttpLogging;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.Rewrite;
using Microsoft.Extensions.DependencyInjection;
using TemplatePages;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>The services and the middleware that each name in a <see cref="Pipeline"/> stands for.</summary>
internal static class PipelineParts
{
    /// <summary>The signal that cancels the token of the part <c>deadline</c> on the entry.</summary>
    public const string EntryDeadline = "deadline of entry";

    public static void AddServices(IServiceCollection services, string part) => _ = part switch
    {
        "https" => services.AddHttpsRedirection(static https => https.HttpsPort = 443),
        "http logging" => services.AddHttpLogging(static logging => logging.LoggingFields = HttpLoggingFields.All),
        "decompression" => services.AddRequestDecompression(),
        "compression" => services.AddResponseCompression(static compression => compression.EnableForHttps = true),
        "response cache" => services.AddResponseCaching(),
        "output cache" => services.AddOutputCache(),
        "session" => services.AddDistributedMemoryCache().AddSession(),
        "cors" => services.AddCors(static cors => cors.AddDefaultPolicy(
            static policy => policy.WithOrigins("https://app.test").AllowAnyMethod())),
        "rate limiter" => services.AddRateLimiter(static limits => limits.GlobalLimiter =
            PartitionedRateLimiter.Create<HttpContext, int>(static _ => RateLimitPartition.GetConcurrencyLimiter(
                0, static _ => new ConcurrencyLimiterOptions { PermitLimit = 10 }))),
        "timeouts" => services.AddRequestTimeouts(),
        "authorization" => services.AddAuthorization(),
        "antiforgery" => services.AddAntiforgery(),
        "cookies" => services.AddAuthorization().AddAuthentication("cookies")
            .AddCookie("cookies", static cookie => cookie.Events.OnValidatePrincipal = RefreshAsync).Services,
        "negotiate" => services.AddAuthentication().AddNegotiate().Services,
        "controllers" => services.AddControllersWithViews().AddApplicationPart(typeof(Home).Assembly).Services,
        "pages" => services.AddRazorPages().AddApplicationPart(typeof(Home).Assembly).Services,
        "blazor" => services.AddRazorComponents().AddInteractiveServerComponents().Services,
        _ => services,
    };

    public static void Use(WebApplication web, string part) => _ = part switch
    {
        "exception handler" => web.UseExceptionHandler("/error", createScopeForErrors: true),
        "status pages" => web.UseStatusCodePagesWithReExecute("/error", createScopeForStatusCodePages: true),
        "forwarded headers" => web.UseForwardedHeaders(CreateForwardedHeaders()),
        "hsts" => web.UseHsts(),
        "https" => web.UseHttpsRedirection(),
        "http logging" => web.UseHttpLogging(),
        "static files" => web.UseStaticFiles(),
        "path base" => web.UsePathBase("/shop"),
        "rewriter" => web.UseRewriter(new RewriteOptions().AddRewrite("^jobs/latest/(.*)", "jobs/1/$1", true)),
        "method override" => web.UseHttpMethodOverride(),
        "cookie policy" => web.UseCookiePolicy(new CookiePolicyOptions { MinimumSameSitePolicy = SameSiteMode.Strict }),
        "routing" => web.UseRouting(),
        "timeouts" => web.UseRequestTimeouts(),
        "decompression" => web.UseRequestDecompression(),
        "rate limiter" => web.UseRateLimiter(),
        "localization" => web.UseRequestLocalization(),
        "cors" => web.UseCors(),
        "authentication" => web.UseAuthentication(),
        "authorization" => web.UseAuthorization(),
        "antiforgery" => web.UseAntiforgery(),
        "session" => web.UseSession(),
        "response cache" => web.UseResponseCaching(),
        "output cache" => web.UseOutputCache(),
        "compression" => web.UseResponseCompression(),
        "sockets" => web.UseWebSockets(),
        "buffered request" => web.Use(BufferRequestAsync),
        "peeked request" => web.Use(PeekRequestAsync),
        "buffered response" => web.Use(BufferResponseAsync),
        "late header" => web.Use(SetLateHeaderAsync),
        "deadline" => web.Use(AddDeadlineAsync),
        "metric tag" => web.Use(TagMetricAsync),
        "controllers" => web.MapControllerRoute("basket", "jobs/{id}/basket/{action}", new { controller = "Basket" })
            .RouteToHolder("jobs/{id}"),
        "pages" => web.MapRazorPages().RouteToHolder("jobs/{id}"),
        "blazor" => web.MapRazorComponents<Home>().AddInteractiveServerRenderMode(),
        "cookies" or "negotiate" or "development" => (object)web,
        _ => throw new ArgumentException($"There is no part '{part}'."),
    };

    /// <summary>Records that a request reaches a part, and how it returns.</summary>
    public static async Task RecordCallAsync(HttpContext http, RequestDelegate next, string part)
    {
        Recorder recorder = http.GetRecorder();
        recorder.Add("calls", $"enters {part} {(http.GetEndpoint() is null ? "before" : "after")} routing");
        try
        {
            await next(http);
            recorder.Add(
                "calls", $"leaves {part} with {http.Response.StatusCode}, started: {http.Response.HasStarted}");
        }
        catch (Exception exception)
        {
            recorder.Add("calls", $"leaves {part} with {Recorder.Describe(exception)}");
            throw;
        }
    }

    private static ForwardedHeadersOptions CreateForwardedHeaders()
    {
        ForwardedHeadersOptions options = new() { ForwardedHeaders = ForwardedHeaders.All };
        options.KnownIPNetworks.Clear();
        options.KnownProxies.Clear();
        return options;
    }

    /// <summary>Renews the cookie with a refresh token that works only once.</summary>
    private static Task RefreshAsync(CookieValidatePrincipalContext context)
    {
        string token = context.Principal!.FindFirstValue("refresh")!;
        context.HttpContext.Record($"uses {token}", "authentication");
        if (context.HttpContext.Signal(token).TrySetResult())
        {
            context.ReplacePrincipal(FrameworkCases.CreateUser($"{token}+"));
            context.ShouldRenew = true;
        }
        else
        {
            context.RejectPrincipal();
        }

        return Task.CompletedTask;
    }

    private static bool HasBody(HttpContext http) => HttpMethods.IsPost(http.Request.Method);

    private static async Task BufferRequestAsync(HttpContext http, RequestDelegate next)
    {
        if (HasBody(http))
        {
            http.Request.EnableBuffering();
            await http.Request.Body.CopyToAsync(Stream.Null);
            http.Request.Body.Position = 0;
        }

        await next(http);
    }

    /// <remarks>Even on one instance, that would lose the start of a body that other middleware has replaced.</remarks>
    private static async Task PeekRequestAsync(HttpContext http, RequestDelegate next)
    {
        if (HasBody(http) && http.Request.Body == http.Items[Recorder.ServerBody])
        {
            ReadResult start = await http.Request.BodyReader.ReadAsync();
            http.Request.BodyReader.AdvanceTo(start.Buffer.Start);
        }

        await next(http);
    }

    private static async Task BufferResponseAsync(HttpContext http, RequestDelegate next)
    {
        Stream original = http.Response.Body;
        using MemoryStream buffer = new();
        http.Response.Body = buffer;
        try
        {
            await next(http);
        }
        finally
        {
            http.Response.Body = original;
        }

        await original.WriteAsync(buffer.ToArray());
    }

    private static async Task SetLateHeaderAsync(HttpContext http, RequestDelegate next)
    {
        await next(http);
        if (http.Request.Headers.ContainsKey("X-Measure"))
        {
            http.Response.Headers["X-Elapsed"] = "1";
        }
    }

    private static async Task AddDeadlineAsync(HttpContext http, RequestDelegate next)
    {
        CancellationToken original = http.RequestAborted;
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(original);
        http.RequestAborted = deadline.Token;
        Task running = next(http);
        Task due = http.Signal($"deadline of {http.RequestServices.GetRequiredService<INode>().Name}").Task;
        if (await Task.WhenAny(running, due) == due)
        {
            await deadline.CancelAsync();
        }

        await running;
        http.RequestAborted = original;
    }

    private static Task TagMetricAsync(HttpContext http, RequestDelegate next)
    {
        http.Features.Get<IHttpMetricsTagsFeature>()?.Tags.Add(new("tenant", 7));
        return next(http);
    }
}
