using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>Adds one instance's requests, log entries, spans and metrics to the current observation.</summary>
internal sealed class Recorder : IStartupFilter, ILoggerProvider, ISupportExternalScope
{
    public const string Category = "Application";
    public const string ServerBody = "the server's body";
    public const string ClientSpan = "b7ad6b7169203331";

    private readonly ActivityListener _spans = new();
    private readonly MeterListener _metrics = new();
    private IExternalScopeProvider? _scopes;
    private string _prefix = "";

    public Observation Observation { get; set; } = new();

    /// <summary>Gets the application's own source of spans.</summary>
    public ActivitySource Source { get; } = new(Category);

    /// <summary>Gets the spans that an exporter would have got from the web host's source and from the
    /// application's.</summary>
    public List<Activity> Exported { get; } = [];

    public static void AddTo(IServiceCollection services) => services.AddSingleton<Recorder>()
        .AddSingleton<IStartupFilter>(static provider => provider.GetRequiredService<Recorder>())
        .AddSingleton<ILoggerProvider>(static provider => provider.GetRequiredService<Recorder>());

    /// <summary>Describes an exception by what an application can catch.</summary>
    public static string Describe(Exception exception) => exception switch
    {
        BadHttpRequestException bad => $"BadHttpRequestException {bad.StatusCode} {bad.Message}",
        OperationCanceledException => nameof(OperationCanceledException),
        _ => exception.GetType().Name,
    };

    public void Add(string aspect, string line) => Observation.Add(_prefix + aspect, line);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        IServiceProvider services = application.ApplicationServices;
        _prefix = services.GetRequiredService<INode>().Name == "entry" ? Observation.Entry : "";
        ListenToSpans(services.GetRequiredService<ActivitySource>());
        ListenToMetrics(services.GetRequiredService<IMeterFactory>());
        next(application.Use(RecordRequestAsync));
    };

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    public void SetScopeProvider(IExternalScopeProvider scopeProvider) => _scopes = scopeProvider;

    public void Dispose()
    {
        _spans.Dispose();
        _metrics.Dispose();
        Source.Dispose();
    }

    private Task RecordRequestAsync(HttpContext http, RequestDelegate next)
    {
        Observation observation = Observation;
        observation.OnStarted();
        http.Items[ServerBody] = http.Request.Body;
        http.Response.OnCompleted(() =>
        {
            Add("calls", $"completed with {http.Response.StatusCode}");
            observation.OnEnded();
            return Task.CompletedTask;
        });
        return next(http);
    }

    private void ListenToSpans(ActivitySource host)
    {
        _spans.ShouldListenTo = source => source == host || source == Source;
        _spans.Sample = static (ref ActivityCreationOptions<ActivityContext> _) =>
            ActivitySamplingResult.AllDataAndRecorded;
        _spans.ActivityStarted = span =>
        {
            span.SetCustomProperty(nameof(Observation), Observation);
            Observation.OnStarted();
        };
        _spans.ActivityStopped = span =>
        {
            lock (Exported)
            {
                Exported.Add(span);
            }

            ((Observation)span.GetCustomProperty(nameof(Observation))!).OnEnded();
        };
        ActivitySource.AddActivityListener(_spans);
    }

    private void ListenToMetrics(IMeterFactory meters)
    {
        _metrics.InstrumentPublished = (instrument, listener) =>
        {
            bool isOfRequests = instrument.Name == "http.server.request.duration"
                || instrument.Name.Split('.') is ["aspnetcore", not ("memory_pool" or "components"), ..];
            if (instrument.Meter.Scope == meters && isOfRequests)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _metrics.SetMeasurementEventCallback<double>((instrument, _, tags, _) => RecordMetric(instrument, tags));
        _metrics.SetMeasurementEventCallback<long>((instrument, _, tags, _) => RecordMetric(instrument, tags));
        _metrics.Start();
    }

    /// <remarks>A dashboard adds up all instances, so it does not matter which one has measured the duration.</remarks>
    private void RecordMetric(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        IEnumerable<string> texts =
            tags.ToArray().Select(static tag => $"{tag.Key}={tag.Value}:{tag.Value?.GetType().Name}");
        string text = string.Join(' ', texts.Order(StringComparer.Ordinal));
        if (instrument.Name == "http.server.request.duration")
        {
            Observation.Add("duration", text);
        }
        else
        {
            Add("metrics", $"{instrument.Name} {text}");
        }
    }

    /// <summary>Records the scopes of an entry. The entry's message has the IDs that differ between requests.</summary>
    private void RecordScopes(string message)
    {
        string[] ids = message.Split(' ');
        _scopes!.ForEachScope(
            (scope, _) =>
            {
                IEnumerable<KeyValuePair<string, object?>> fields =
                    scope as IEnumerable<KeyValuePair<string, object?>> ?? [];
                IEnumerable<string> texts = fields.Select(field => field switch
                {
                    { Key: "SpanId" or "ParentId" or "ActionId" } => field.Key,
                    _ when Array.IndexOf(ids, field.Value) is >= 0 and int index => $"{field.Key}=<ID {index}>",
                    _ => $"{field.Key}={field.Value}",
                });
                Add("scopes", string.Join(' ', texts.Order(StringComparer.Ordinal)));
            },
            0);
    }

    private sealed class Logger(Recorder recorder, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => category == Category
            || logLevel >= (category == "NodeGroups.Routing" ? LogLevel.Warning : LogLevel.Error);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (category == Category)
            {
                recorder.RecordScopes(formatter(state, exception));
            }
            else if (IsEnabled(logLevel))
            {
                recorder.Add("errors", $"{category}[{eventId.Id}] {(exception is null ? "" : Describe(exception))}");
            }
        }
    }
}

/// <summary>Lets middleware and endpoints record what they observe.</summary>
internal static class RecorderExtensions
{
    public static Recorder GetRecorder(this HttpContext http) => http.RequestServices.GetRequiredService<Recorder>();

    public static void Record(this HttpContext http, string line, string aspect = "calls") =>
        http.GetRecorder().Add(aspect, line);

    public static TaskCompletionSource Signal(this HttpContext http, string name) =>
        http.GetRecorder().Observation.Signal(name);

    /// <summary>Records whether a step throws, and continues.</summary>
    public static async Task TryAsync(this HttpContext http, string name, Func<Task> step)
    {
        try
        {
            await step();
            http.Record($"{name} works");
        }
        catch (Exception exception)
        {
            http.Record($"{name} throws {Recorder.Describe(exception)}");
        }
    }

    public static async Task WaitForAbortAsync(this HttpContext http) =>
        await Task.Delay(Timeout.Infinite, http.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
