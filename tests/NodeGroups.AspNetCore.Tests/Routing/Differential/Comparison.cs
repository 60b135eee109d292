using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>What was observed of a case on its holder, and through the other instance.</summary>
internal sealed record Comparison(
    Pipeline Pipeline, Case Case, Protocol Protocol, Observation Direct, Observation Forwarded)
{
    /// <summary>Only ends a case that hangs.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    /// <summary>Starts two instances of an application, and runs each case on both.</summary>
    public static async Task<List<Comparison>> RunAsync(
        Pipeline pipeline, IReadOnlyList<(Case Case, Protocol Protocol)> runs)
    {
        Case[] cases = [.. runs.Select(static run => run.Case).Distinct()];
        KestrelPair pair;
        try
        {
            pair = await StartAsync(pipeline, cases);
        }
        catch (InvalidOperationException refusal)
            when (refusal.Message.Contains("app.UseAuthentication()", StringComparison.Ordinal))
        {
            pair = await StartAsync(pipeline.WithAuthentication(), cases);
        }

        await using (pair)
        {
            List<Comparison> comparisons = [];
            foreach ((Case one, Protocol protocol) in runs)
            {
                Observation direct = await ObserveAsync(pair, pair.Holder, one, protocol);
                comparisons.Add(
                    new(pipeline, one, protocol, direct, await ObserveAsync(pair, pair.Entry, one, protocol)));
            }

            return comparisons;
        }
    }

    /// <summary>Returns whether the application has put a part before routing.</summary>
    public bool IsEarly(string part) => Direct["calls"].Contains($"enters {part} before routing");

    /// <summary>Discards both observations, because the request has taken another course for a known reason.</summary>
    public void Ignore()
    {
        Direct.Aspects.ToList().ForEach(aspect => Direct[aspect].Clear());
        Forwarded.Aspects.ToList().ForEach(aspect => Forwarded[aspect].Clear());
    }

    /// <summary>Describes each aspect that differs.</summary>
    public IEnumerable<string> FindDifferences() =>
        from aspect in Direct.Aspects.Union(Forwarded.Aspects).ToList()
        let pair = (Direct: Direct[aspect], Forwarded: Forwarded[aspect])
        let same = pair.Direct.Zip(pair.Forwarded).TakeWhile(static lines => lines.First == lines.Second).Count()
        where same < Math.Max(pair.Direct.Count, pair.Forwarded.Count)
        select $"{Case} with {Protocol}, {aspect} from line {same}:\n"
            + $"    direct:    {string.Join(" / ", pair.Direct.Skip(same).Take(8))}\n"
            + $"    forwarded: {string.Join(" / ", pair.Forwarded.Skip(same).Take(8))}";

    private static Task<KestrelPair> StartAsync(Pipeline pipeline, Case[] cases)
    {
        EphemeralDataProtectionProvider keyRing = new();
        return KestrelPair.StartAsync(Build, AddServices, pipeline.Has("development") ? "Development" : "Production");

        void AddServices(IServiceCollection services)
        {
            Recorder.AddTo(services.AddSingleton<IDataProtectionProvider>(keyRing));
            Array.ForEach(pipeline.Parts, part => PipelineParts.AddServices(services, part));
        }

        void Build(WebApplication web)
        {
            foreach (string part in pipeline.Parts)
            {
                web.Use((HttpContext http, RequestDelegate next) => PipelineParts.RecordCallAsync(http, next, part));
                PipelineParts.Use(web, part);
            }

            FrameworkCases.MapShared(web);
            foreach (Case one in cases.Where(static one => one.Endpoint is not null))
            {
                string path = $"/jobs/{{id}}/{one.Name}";
                IEndpointConventionBuilder endpoint =
                    one.Endpoint is RequestDelegate plain ? web.Map(path, plain) : web.Map(path, one.Endpoint!);
                endpoint.RouteToHolder("jobs/{id}");
                one.Conventions?.Invoke(endpoint);
            }
        }
    }

    private static async Task<Observation> ObserveAsync(
        KestrelPair pair, WebApplication target, Case one, Protocol protocol)
    {
        Observation observation = new();
        Recorder[] recorders =
            [pair.Holder.Services.GetRequiredService<Recorder>(), pair.Entry.Services.GetRequiredService<Recorder>()];
        Array.ForEach(recorders, recorder => recorder.Observation = observation);
        using (Visitor visitor = new(pair, target, protocol, $"/jobs/1/{one.Name}", observation))
        {
            try
            {
                await one.Client(visitor).WaitAsync(s_limit);
                await observation.Settled.WaitAsync(s_limit);
            }
            catch (TimeoutException)
            {
                observation.Add(target == pair.Holder ? "hangs" : Observation.Entry + "hangs", "yes");
            }
        }

        Array.ForEach(recorders, static recorder => recorder.Observation = new Observation());
        RecordSpans(observation, [.. recorders.SelectMany(static recorder => recorder.Exported)]);
        Array.ForEach(recorders, static recorder => recorder.Exported.Clear());
        DropRaces(observation, one, protocol);
        return observation;
    }

    /// <summary>Records what a viewer of the exported spans shows.</summary>
    private static void RecordSpans(Observation observation, Activity[] spans)
    {
        foreach (Activity span in spans.OrderBy(static span => span.OperationName, StringComparer.Ordinal))
        {
            bool hasParent = span.ParentSpanId.ToString() == Recorder.ClientSpan
                || spans.Any(other => other.SpanId == span.ParentSpanId);
            observation.Add("spans", $"{span.OperationName}, parent exported: {hasParent}");
            if (span.GetTagItem("order") is { } order)
            {
                observation.Add("trace", $"exported order={order}");
            }
        }
    }

    /// <summary>A reset discards any part of the response that the client has not read yet.</summary>
    private static void DropRaces(Observation observation, Case one, Protocol protocol)
    {
        List<string> received = observation["client"];
        if (received is [.., "cut"] && (one.IsReset || protocol == Protocol.Http2))
        {
            received.RemoveRange(0, received.Count - 1);
        }
    }
}
