using System.Diagnostics;

namespace NodeGroups.UpgradeHost;

/// <summary>Starts traces that are recorded, so that their calls and messages carry a context and baggage.</summary>
internal static class RecordedTraces
{
    private static readonly ActivitySource s_source = CreateSource();

    public static Activity Start() => s_source.StartActivity("work")?.AddBaggage("tenant", "a")
        ?? throw new InvalidOperationException("Nobody listens.");

    private static ActivitySource CreateSource()
    {
        ActivitySource.AddActivityListener(new ActivityListener
        {
            ShouldListenTo = source => source.Name is "Upgrade" or "NodeGroups",
            Sample = (ref options) => options.Source.Name == "Upgrade" || options.Parent.TraceFlags == ActivityTraceFlags.Recorded
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
        });
        return new ActivitySource("Upgrade");
    }
}
