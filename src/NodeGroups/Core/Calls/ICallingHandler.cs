namespace NodeGroups.Runtime;

/// <summary>Is notified when a running handler starts or ends an outgoing call, so that nested calls can use the
/// handler's slot while it waits.</summary>
/// <remarks>Notifications of a run that has ended meanwhile have no effect.</remarks>
internal interface ICallingHandler
{
    void OnCallStarted(HandlerScope run);

    void OnCallEnded(HandlerScope run);
}
