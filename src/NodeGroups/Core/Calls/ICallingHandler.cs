namespace NodeGroups.Runtime;

/// <summary>Is notified when a running handler starts or ends an outgoing call, so that the waiting handler can lend
/// its concurrency slot (see <see cref="HandlerSlots"/>).</summary>
/// <remarks>Notifications that arrive after the handler has ended have no effect.</remarks>
internal interface ICallingHandler
{
    void OnCallStarted(HandlerScope run);

    void OnCallEnded(HandlerScope run);
}
