using System.Diagnostics;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>
/// Starts and ends the tracing activities of calls, handlers, publications and subscribers. Tags other than the outcome
/// are set at the start, so that samplers see them. Thread-safe.
/// </summary>
internal static class Traces
{
    public static bool HasListeners => RuntimeDiagnostics.Instruments?.Activities.HasListeners() == true;

    /// <summary>Gets whether a publication would be traced, which requires a listener and a current activity.</summary>
    public static bool ArePublicationsTraced => Activity.Current is not null && HasListeners;

    /// <summary>Starts the activity of a call. Returns null if there is no listener, or if the call belongs to the
    /// library and not to an activity of the application.</summary>
    public static Activity? StartCall(string method, GroupName group, NodeAddress server)
    {
        if (!HasListeners || (Activity.Current is null && ReservedNames.Contains(method)))
        {
            return null;
        }

        List<KeyValuePair<string, object?>> tags = DescribeCall(method, group, count: 5);
        tags.Add(new(ConventionTags.ServerAddress, server.Host));
        tags.Add(new(ConventionTags.ServerPort, server.Port));
        return Start(method, ActivityKind.Client, default, tags);
    }

    /// <summary>Starts the activity of a handler. Returns null if there is no listener, or for a call of the library
    /// that does not belong to an activity. Without a listener, the caller's trace still passes through.</summary>
    public static Activity? StartHandler(in CallContext call, string traceParent, TraceHeaders? headers)
    {
        ActivityContext parent = TracePropagation.ExtractContext(traceParent, headers);
        bool hasParent = parent != default;
        Activity? activity = null;
        if (HasListeners && (hasParent || call.IsGossip || !ReservedNames.Contains(call.Method)))
        {
            List<KeyValuePair<string, object?>> tags = DescribeCall(
                call.Method, call.Group, count: call.IsGossip ? 9 : 4);
            if (!call.CallerAddress.IsNone)
            {
                tags.Add(new(ConventionTags.PeerAddress, call.CallerAddress.Host));
            }

            if (call.Rumor is { } rumor)
            {
                AddMessage(tags, "process", call.Group);
                tags.Add(new(ConventionTags.MessageId, rumor.ToString()));
            }

            activity = Start(call.Method, call.IsGossip ? ActivityKind.Consumer : ActivityKind.Server, parent, tags);
        }

        return Continue(activity, call.Method, parent, headers);
    }

    /// <summary>Starts the activity of a subscriber. Without a listener, the publisher's trace still passes through.</summary>
    /// <returns>Null if there is neither a listener nor a publisher's trace.</returns>
    public static Activity? StartSubscriber(
        string topic, in RumorId message, ActivityContext parent, TraceHeaders? headers)
    {
        Activity? activity = null;
        if (HasListeners)
        {
            List<KeyValuePair<string, object?>> tags = [new(NodeGroupsTelemetry.TopicTag, topic)];
            AddMessage(tags, "process", message.Group);
            tags.Add(new(ConventionTags.MessageId, message.ToString()));
            activity = Start($"process {message.Group}", ActivityKind.Consumer, parent, tags);
        }

        return Continue(activity, topic, parent, headers);
    }

    /// <summary>Starts the activity of a publication.</summary>
    /// <param name="group">The group.</param>
    /// <param name="kind">What is published.</param>
    /// <param name="topic">The name of the topic or method.</param>
    public static Activity? StartPublication(GroupName group, RumorKind kind, string topic)
    {
        List<KeyValuePair<string, object?>> tags =
            [new(kind == RumorKind.Message ? NodeGroupsTelemetry.TopicTag : NodeGroupsTelemetry.MethodTag, topic)];
        AddMessage(tags, "send", group);
        return Start($"send {group}", ActivityKind.Producer, default, tags);
    }

    /// <summary>Ends the activity of a call or handler, if there is one.</summary>
    public static void End(Activity? activity, CallResult result)
    {
        if (activity is { IsAllDataRequested: true })
        {
            string? status = Enum.GetName(result);
            activity.SetTag(ConventionTags.CallStatus, status);
            if (result != CallResult.Replied)
            {
                Fail(activity, status);
            }
        }

        End(activity);
    }

    /// <summary>Ends the activity of a publication, if there is one.</summary>
    public static void End(Activity? activity, RumorId published)
    {
        activity?.SetTag(ConventionTags.MessageId, published.ToString());
        End(activity);
    }

    /// <summary>Ends the activity of a publication or subscriber that failed, if there is one.</summary>
    public static void End(Activity? activity, Exception exception)
    {
        Fail(activity, exception.GetType().FullName);
        End(activity);
    }

    /// <summary>Returns the activity that carries the sender's trace and baggage, also if no listener has started
    /// one.</summary>
    private static Activity? Continue(Activity? started, string name, ActivityContext parent, TraceHeaders? headers)
    {
        if (parent == default && headers is null)
        {
            return started;
        }

        Activity activity = started ?? PropagatedTrace.Start(name, parent);
        TracePropagation.ExtractBaggage(headers, activity);
        return activity;
    }

    private static void Fail(Activity? activity, string? error)
    {
        activity?.SetTag(ConventionTags.ErrorType, error);
        activity?.SetStatus(ActivityStatusCode.Error, activity.StatusDescription ?? error);
    }

    public static void End(Activity? activity)
    {
        if (activity is not null)
        {
            RuntimeDiagnostics.Guard(activity, static ended => ended.Dispose());
        }
    }

    private static List<KeyValuePair<string, object?>> DescribeCall(string method, GroupName group, int count)
    {
        List<KeyValuePair<string, object?>> tags = new(count)
        {
            new(ConventionTags.CallSystem, ConventionTags.System),
            new(NodeGroupsTelemetry.MethodTag, method),
        };
        if (!group.IsNone)
        {
            tags.Add(new(NodeGroupsTelemetry.GroupTag, group.Value));
        }

        return tags;
    }

    private static void AddMessage(List<KeyValuePair<string, object?>> tags, string operation, GroupName group)
    {
        tags.Add(new(ConventionTags.MessagingSystem, ConventionTags.System));
        tags.Add(new(ConventionTags.OperationName, operation));
        tags.Add(new(ConventionTags.OperationType, operation));
        tags.Add(new(ConventionTags.Destination, group.Value));
    }

    private static Activity? Start(
        string name, ActivityKind kind, ActivityContext parent, List<KeyValuePair<string, object?>> tags)
    {
        Activity? activity = null;
        if (RuntimeDiagnostics.Instruments is { } instruments)
        {
            RuntimeDiagnostics.Guard(0, _ => activity = instruments.Activities.StartActivity(name, kind, parent, tags));
        }

        return activity;
    }
}
