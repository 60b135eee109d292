using System.Diagnostics;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What OpenTelemetry exports of a forwarded request.</summary>
[NonParallelizable]
internal sealed class ForwardedSpanTests
{
    [Test]
    public async Task Trace_should_be_whole_and_name_the_exception([Values] bool exportsOurSource)
    {
        using ActivitySource shop = new("Shop");
        using EndedSpans ended = new();
        using TracerProvider tracing = Sdk.CreateTracerProviderBuilder().AddAspNetCoreInstrumentation()
            .AddSource(exportsOurSource ? [shop.Name, NodeGroupsTelemetry.SourceName] : [shop.Name]).AddProcessor(ended)
            .Build();
        await using KestrelPair pair = await KestrelPair.StartAsync(web => RoutedApp.Map(web).MapGet("/order", () =>
        {
            Activity.Current?.SetTag("order", 7);
            shop.StartActivity("query")?.Dispose();
            throw new InvalidDataException("It fails on purpose.");
        }));
        ActivityTraceId trace = ActivityTraceId.CreateRandom();
        pair.Client.DefaultRequestHeaders.Add("traceparent", $"00-{trace}-b7ad6b7169203331-01");

        (await pair.Client.GetAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/order"))).Dispose();

        Dictionary<string, Activity> spans = await ended.Spans.Reader.ReadAllAsync()
            .Where(span => span.TraceId == trace).Take(3).ToDictionaryAsync(static span => span.DisplayName);
        Activity holder = spans["NodeGroups.ForwardedRequest"];
        Assert.That(
            (holder.ParentSpanId, spans["query"].ParentSpanId),
                Is.EqualTo((spans["GET /jobs/{id}/order"].SpanId, holder.SpanId)));
        Assert.That(
            (holder.Status, holder.GetTagItem("error.type"), holder.GetTagItem("order")),
            Is.EqualTo((ActivityStatusCode.Error, typeof(InvalidDataException).FullName, 7)));
    }

    private sealed class EndedSpans : BaseProcessor<Activity>
    {
        public Channel<Activity> Spans { get; } = Channel.CreateUnbounded<Activity>();

        public override void OnEnd(Activity data) => Spans.Writer.TryWrite(data);
    }
}
