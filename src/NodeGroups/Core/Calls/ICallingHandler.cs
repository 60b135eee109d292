namespace NodeGroups.Runtime;

/// <summary>A running handler that makes calls of its own. While it waits for one, others may take its place.</summary>
/// <remarks>Notifications of a run that has ended meanwhile have no effect.</remarks>
internal interface ICallingHandler
{
    void OnCallStarted(HandlerScope run);

    void OnCallEnded(HandlerScope run);
}
