using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Runtime;

/// <summary>
/// Attaches the handlers and subscribers that an application registered for dependency injection to a node, and runs
/// the subscribers. Thread-safe.
/// </summary>
/// <param name="node">The node, which need not have joined yet.</param>
/// <param name="scopes">Creates their scopes.</param>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and the loops that are ending use it.")]
internal sealed class ApplicationHandlers(Node node, ApplicationScopes scopes)
{
    /// <summary>The time that subscribers get to finish if there is no host. Handlers get the same time.</summary>
    private static readonly TimeSpan s_shutdownTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly OrderedDictionary<SubscriberRegistration, (ISubscriber Subscriber, Task Running)> _subscribers = [];
    private readonly Dictionary<GroupName, Task> _joins = [];

    /// <summary>Checks what would otherwise fail only at the first call or message.</summary>
    /// <exception cref="InvalidOperationException">A service is missing, or a method has two handlers.</exception>
    public static void Check(IServiceProvider services, NodeOptions options)
    {
        IServiceProviderIsService? known = services.GetService<IServiceProviderIsService>();
        Dictionary<string, string> served = options.Handlers.Keys.ToDictionary(static method => method, static _ => "one in the node's options");
        foreach (HandlerRegistration handler in services.GetServices<HandlerRegistration>())
        {
            string description = $"one that uses the service {ExceptionText.NameOf(handler.Service)}";
            if (!served.TryAdd(handler.Method, description))
            {
                throw new InvalidOperationException(
                    $"The method '{handler.Method}' has two handlers: {served[handler.Method]}, and {description}. Remove one of them.");
            }

            ThrowIfMissing(handler.Service, $"The handler of the method '{handler.Method}'");
        }

        foreach (SubscriberRegistration subscriber in services.GetServices<SubscriberRegistration>())
        {
            ThrowIfMissing(subscriber.Service, $"A subscriber of the topic '{subscriber.Topic}'");
        }

        void ThrowIfMissing(Type service, string user)
        {
            if (known?.IsService(service) == false)
            {
                string name = ExceptionText.NameOf(service);
                throw new InvalidOperationException(
                    $"{user} needs the service {name}, which is not registered. Add a line such as services.AddScoped<{name}>().");
            }
        }
    }

    /// <summary>
    /// Adds the handlers and subscribers of a service provider. All later scopes come from this provider.
    /// </summary>
    public void Add(IServiceProvider services, NodeOptions options)
    {
        scopes.Use(services);
        HandlerTable table = node.Context.Dispatcher.Handlers;
        foreach (Action<IHandlerTarget> register in options.Handlers.Values)
        {
            register(table);
        }

        foreach (HandlerRegistration handler in services.GetServices<HandlerRegistration>())
        {
            table.Set(handler.Create(scopes));
        }

        lock (_lock)
        {
            foreach (SubscriberRegistration subscriber in services.GetServices<SubscriberRegistration>().Except([.. _subscribers.Keys]))
            {
                ISubscriber reader = subscriber.Subscribe(node.Context, scopes);
                _subscribers.Add(subscriber, (reader, Background.Run(() => RunAsync(subscriber.Group, reader))));
            }
        }
    }

    /// <summary>Joins the groups of the subscribers.</summary>
    public Task JoinGroupsAsync()
    {
        lock (_lock)
        {
            return Task.WhenAll(_subscribers.Keys.Select(subscriber => JoinAsync(subscriber.Group)));
        }
    }

    /// <summary>Cancels the subscribers, and waits until they finish their current messages. Never throws.</summary>
    /// <param name="hostTimeout">Ends the wait. Without it, that takes at most two seconds.</param>
    public async Task StopAsync(CancellationToken hostTimeout)
    {
        (ISubscriber Subscriber, Task Running)[] subscribers;
        lock (_lock)
        {
            subscribers = [.. _subscribers.Values];
        }

        if (subscribers.Length == 0)
        {
            return;
        }

        _ = Background.CancelAsync(
            _stop,
            exception => NodeLog.StopFailed(node.Context.Logger, "a cancellation callback of a subscriber", exception));
        if (hostTimeout.IsCancellationRequested)
        {
            // The subscribers have had no time to finish, so none is reported as late.
            return;
        }

        TimeSpan limit = hostTimeout.CanBeCanceled ? Timeout.InfiniteTimeSpan : s_shutdownTimeout;
        await Task.WhenAll(subscribers.Select(static one => one.Running))
            .WaitAsync(limit, node.Runtime.Platform.Clock, hostTimeout)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach ((ISubscriber subscriber, _) in subscribers.Where(static one => !one.Running.IsCompleted))
        {
            subscriber.OnAbandoned();
        }
    }

    private async Task RunAsync(GroupName group, ISubscriber subscriber)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, node.Runtime.Stopped);
        await scopes.Started.Opened.WaitAsync(stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!stop.IsCancellationRequested)
        {
            // The host's startup has already joined the group, unless a test has removed the hosted services.
            await node.Context.Loops.ObserveAsync("joining the group of a subscriber", JoinAsync(group)).ConfigureAwait(false);
        }

        await subscriber.RunAsync(stop.Token).ConfigureAwait(false);
    }

    private Task JoinAsync(GroupName group)
    {
        lock (_lock)
        {
            if (!group.IsReserved && !_joins.ContainsKey(group))
            {
                _joins.Add(group, Background.Run(JoinOnceAsync));
            }

            return _joins.GetValueOrDefault(group, Task.CompletedTask);
        }

        async Task JoinOnceAsync()
        {
            // Join the cluster first, so that the node adopts the group's existing options.
            await node.Runtime.Joined.Task.WaitAsync(_stop.Token).ConfigureAwait(false);
            await node.JoinAsync(group, options: null, _stop.Token).ConfigureAwait(false);
        }
    }
}
