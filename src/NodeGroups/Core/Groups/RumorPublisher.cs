using System.Diagnostics;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Publishes this node's messages and calls without replies as rumors, and makes publishers wait under
/// back-pressure. Thread-safe.</summary>
internal sealed class RumorPublisher(NodeContext context)
{
    private int _publications;

    /// <summary>Publishes bytes, which must not change afterwards.</summary>
    /// <param name="group">The group.</param>
    /// <param name="kind">What the rumor carries.</param>
    /// <param name="topic">The name of the topic or method.</param>
    /// <param name="payload">The message or argument.</param>
    /// <param name="cancellationToken">Cancels waiting for capacity.</param>
    /// <returns>The rumor's id, once its first messages are in flight.</returns>
    public ValueTask<RumorId> PublishAsync(
        GroupName group, RumorKind kind, string topic, byte[] payload, CancellationToken cancellationToken) =>
        Traces.ArePublicationsTraced
            ? PublishTracedAsync(group, kind, topic, payload, cancellationToken)
            : PublishAsync(group, kind, topic, payload, trace: null, cancellationToken);

    private ValueTask<RumorId> PublishAsync(
        GroupName group, RumorKind kind, string topic, byte[] payload, PublishedTrace? trace,
        CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested || context.IsStopping
            || context.Runtime.TryPublish(group, kind, topic, payload, trace) is not { } id)
        {
            return PublishOnceAsync(group, kind, topic, payload, trace, cancellationToken);
        }

        return ThreadYield.IsDue(ref _publications) ? YieldAsync(id) : new ValueTask<RumorId>(id);
    }

    private static async ValueTask<RumorId> YieldAsync(RumorId id)
    {
        await default(ThreadYield);
        return id;
    }

    private async ValueTask<RumorId> PublishTracedAsync(
        GroupName group, RumorKind kind, string topic, byte[] payload, CancellationToken cancellationToken)
    {
        Activity? parent = Activity.Current;
        Activity? activity = Traces.StartPublication(group, kind, topic);
        try
        {
            // Without a trace context, each subscriber would start and sample a new trace. The parent's context is the
            // same for all messages of a request, so they can still be batched into one run.
            Activity? carried = activity is { Recorded: true } ? activity : parent;
            PublishedTrace? trace = carried is { IdFormat: ActivityIdFormat.W3C, Id: { } traceId }
                ? new PublishedTrace(traceId, CreateHeaders(carried, topic))
                : null;
            RumorId id = await PublishAsync(group, kind, topic, payload, trace, cancellationToken).ConfigureAwait(false);
            Traces.End(activity, id);
            return id;
        }
        catch (Exception exception)
        {
            Traces.End(activity, exception);
            throw;
        }
    }

    private TraceHeaders? CreateHeaders(Activity activity, string topic) => ReservedNames.Contains(topic)
        ? null
        : TracePropagation.Inject(activity, TraceHeaders.RumorLimit, context.Runtime.MetricTag);

    private async ValueTask<RumorId> PublishOnceAsync(
        GroupName group, RumorKind kind, string topic, byte[] payload, PublishedTrace? trace,
        CancellationToken cancellationToken)
    {
        context.ThrowIfStopped();
        NodeRuntime runtime = context.Runtime;
        GossipSettings settings = context.Options.Gossip;
        if (payload.Length > settings.PayloadBytesLimit)
        {
            throw new ArgumentException(
                $"The message is {payload.Length} bytes, but Gossip.PayloadBytesLimit is {settings.PayloadBytesLimit} "
                + "bytes. Raise the limit, or publish the location of the data instead.",
                kind == RumorKind.Message ? "value" : "request");
        }

        cancellationToken.ThrowIfCancellationRequested();
        ReadOnlyMemory<byte> description = LargePayload.Describe(payload, settings);
        TaskCompletionSource<RumorId> published = new(TaskCreationOptions.RunContinuationsAsynchronously);
        long token = runtime.Publications.Add(published);
        try
        {
            PublishRumor command = new(token, group, kind, topic, payload) { Description = description, Trace = trace };
            await runtime.PostAsync(command, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            runtime.Publications.Remove(token);
            throw;
        }

        RumorId id = await published.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        if (ThreadYield.IsDue(ref _publications))
        {
            await default(ThreadYield);
        }

        return id.Sequence != 0 ? id
            : id.Group.IsNone ? throw Explain(group)
            : throw new InvalidOperationException(
                $"Too many messages are waiting to be published in group '{group}', because its members cannot keep "
                + "up. This message was not published. Await each call to GossipAsync or GossipCallAsync before you "
                + "make the next call.");
    }

    private UnknownGroupException Explain(GroupName group) => context.Groups.Find(group) is not null
        ? new UnknownGroupException(
            group, $"Only members can publish in the live group '{group}'. Call node.JoinAsync first.")
        : new UnknownGroupException(group);
}
