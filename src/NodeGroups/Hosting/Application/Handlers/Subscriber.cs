using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Delivery;

namespace NodeGroups.Runtime;

/// <summary>A subscriber that was registered with <c>AddNodeGroupsSubscriber</c>.</summary>
/// <param name="topic">The topic's name.</param>
/// <param name="group">The group.</param>
/// <param name="service">The subscriber's service.</param>
internal abstract class SubscriberRegistration(string topic, GroupName group, Type service)
{
    public string Topic => topic;

    public GroupName Group => group;

    public Type Service => service;

    /// <summary>Creates the subscription, which buffers messages until the subscriber runs.</summary>
    public abstract ISubscriber Subscribe(NodeContext context, ApplicationScopes scopes);
}

/// <summary>An application's subscriber that is attached to its subscription and ready to run.</summary>
internal interface ISubscriber
{
    /// <summary>
    /// Delivers messages to the subscriber until the token is cancelled or the node stops. Never fails.
    /// </summary>
    Task RunAsync(CancellationToken stop);

    /// <summary>Logs that the node shuts down without waiting any longer for the subscriber.</summary>
    void OnAbandoned();
}

/// <inheritdoc cref="SubscriberRegistration"/>
internal sealed class SubscriberRegistration<TService, T>(
    Topic<T> topic, Func<TService, Rumor<T>, CancellationToken, Task> receive, SubscriberOptions<TService> options)
    : SubscriberRegistration(topic.Name, options.Group, typeof(TService))
    where TService : notnull
{
    public override ISubscriber Subscribe(NodeContext context, ApplicationScopes scopes)
    {
        ReaderPressure pressure =
            context.Groups.GetOrAdd(Group).GetPressure(context.Runtime, context.Options.Gossip, context.Options.TimeProvider);
        Subscription<T> subscription = new(context.Subscriptions, Group, topic, new SubscriptionOptions(), pressure) { IsSubscriber = true };
        context.Subscriptions.Add(subscription);
        return new Subscriber<TService, T>(subscription, receive, options, context, scopes);
    }
}

/// <summary>
/// Delivers a subscription's messages and loss reports to an application's service, one at a time, each in a new
/// dependency injection scope.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle.")]
internal sealed class Subscriber<TService, T>(
    Subscription<T> subscription,
    Func<TService, Rumor<T>, CancellationToken, Task> receive,
    SubscriberOptions<TService> options,
    NodeContext context,
    ApplicationScopes scopes) : ISubscriber
    where TService : notnull
{
    /// <summary>
    /// The minimum time between two log entries about losses. Entries are delayed instead of suppressed, so the last
    /// entry has the totals.
    /// </summary>
    private static readonly TimeSpan s_lossLogInterval = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _callLock = new(1);
    private readonly SubscriberDiagnostics _diagnostics = new(context, subscription.Topic.Name, typeof(TService));
    private readonly PendingLoss _loss = new(subscription);

    public async Task RunAsync(CancellationToken stop)
    {
        // Losses are logged in a separate loop, because OnLoss waits for the current message, which may hang.
        await Task.WhenAll(
            context.Loops.RunAsync("logging a subscriber's missed messages", () => LogLossesAsync(stop), stop),
            context.Loops.RunAsync(
                "monitoring a subscriber", () => _diagnostics.WatchCallsAsync(() => subscription.Unread, stop), stop),
            context.Loops.RunAsync("calling a subscriber's OnLoss callback", () => ReportLossesAsync(stop), stop),
            context.Loops.RunAsync("running a subscriber", () => ReadAsync(stop), stop)).ConfigureAwait(false);

        // Unread messages must not hold publishers while the node stops.
        _diagnostics.OnStopped(subscription.Unread);
        await subscription.DisposeAsync().ConfigureAwait(false);
    }

    public void OnAbandoned() => _diagnostics.OnAbandoned(subscription.Unread);

    private async Task ReadAsync(CancellationToken stop)
    {
        await foreach (Rumor<T> message in subscription.WithCancellation(stop).ConfigureAwait(false))
        {
            if (options.IncludesHistory || !message.IsHistory)
            {
                await ReceiveAsync(message, stop).ConfigureAwait(false);
            }

            _loss.OnMessageDone();
        }
    }

    /// <summary>A separate method, so that the activity does not stay current for the next message.</summary>
    private async Task ReceiveAsync(Rumor<T> message, CancellationToken stop)
    {
        RuntimeDiagnostics.TraceEntriesOmitted(context.Runtime.MetricTag, message.TraceHeaders?.OmittedEntries ?? 0);
        Activity? activity = Traces.StartSubscriber(
            subscription.Topic.Name, message.Id, message.TraceContext, message.TraceHeaders);
        if (await CallAsync(receive, message, stop).ConfigureAwait(false) is { } exception)
        {
            _diagnostics.OnMessageFailed(message.Id, exception);
            Traces.End(activity, exception);
        }
        else
        {
            Traces.End(activity);
        }
    }

    private async Task LogLossesAsync(CancellationToken stop)
    {
        await foreach (LossReport report in subscription.WatchLossAsync(stop).ConfigureAwait(false))
        {
            // The node logs the other causes of a report itself.
            if (report.Dropped + report.Lost > 0)
            {
                _diagnostics.OnLoss(subscription.Dropped, subscription.Lost);
                await Task.Delay(s_lossLogInterval, context.Options.TimeProvider, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ReportLossesAsync(CancellationToken stop)
    {
        while (options.OnLoss is { } onLoss && await _loss.WaitAsync(stop).ConfigureAwait(false))
        {
            // Take the report only when the call holds the lock, so that it includes all losses until then.
            ValueTask<Exception?> call = CallAsync((service, loss, token) => onLoss(service, loss.Take(), token), _loss, stop);
            if (await call.ConfigureAwait(false) is { } exception)
            {
                _diagnostics.OnLossFailed(exception);
                await Task.Delay(_loss.OnFailed(), context.Options.TimeProvider, stop).ConfigureAwait(false);
            }
            else
            {
                _loss.OnHandled();
            }
        }
    }

    /// <returns>
    /// The application's exception; null if there was none, or if it is the cancellation at shutdown.
    /// </returns>
    private async ValueTask<Exception?> CallAsync<TArgument>(
        Func<TService, TArgument, CancellationToken, Task> function, TArgument argument, CancellationToken stop)
    {
        await _callLock.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        _diagnostics.OnCallStarted(isOnLoss: argument is PendingLoss);
        context.Subscriptions.Readers?.OnCallStarted();
        try
        {
            if (!stop.IsCancellationRequested && scopes.TryCreate() is { } scope)
            {
                await using (scope.ConfigureAwait(false))
                {
                    await function(scope.ServiceProvider.GetRequiredService<TService>(), argument, stop).ConfigureAwait(false);
                }
            }

            return null;
        }
        catch (Exception exception)
        {
            return exception is OperationCanceledException && stop.IsCancellationRequested ? null : exception;
        }
        finally
        {
            context.Subscriptions.Readers?.OnCallEnded();
            _diagnostics.OnCallEnded();
            _callLock.Release();
        }
    }
}
