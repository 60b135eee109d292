using System.Diagnostics;

namespace NodeGroups.UpgradeHost;

/// <summary>Starts traces that are recorded, so that the messages in them carry their context.</summary>
internal static class RecordedTraces
{
    private static readonly ActivitySource s_source = CreateSource();

    public static Activity Start() => s_source.StartActivity("work") ?? throw new InvalidOperationException("Nobody listens.");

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
