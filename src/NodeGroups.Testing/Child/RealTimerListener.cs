using System.Diagnostics.Tracing;

namespace NodeGroups.Testing;

/// <summary>
/// Detects timers of the system clock, which would make a test in virtual time unrepeatable. Its callback runs on the
/// thread that starts the timer.
/// </summary>
internal sealed class RealTimerListener : EventListener
{
    private const string Source = "System.Diagnostics.Eventing.FrameworkEventSource";
    private const EventKeywords ThreadTransfer = (EventKeywords)0x10;
    private const int TimerKind = 1;

    public Action? Started { get; set; }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == Source)
        {
            // Not Verbose, at which the thread pool would report each of its items.
            EnableEvents(eventSource, EventLevel.Informational, ThreadTransfer);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is { EventName: "ThreadTransferSend", Payload: [_, TimerKind, ..] })
        {
            Started?.Invoke();
        }
    }
}
