using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Sets up, replaces or removes one service of a group on this node, to match the group's replicated list of
/// services. Changes run one at a time, and a failed setup is retried. Thread-safe.</summary>
internal sealed class RunningService(ServiceHost host, string name)
{
    private readonly Lock _lock = new();
    private readonly GroupName _group = host.Group.Name;
    private readonly string _id = ServiceWaitGraph.NameOf(host.Group.Name, name);
    private volatile Task _last = Task.CompletedTask;
    private volatile SetUp? _settingUp;
    private volatile Outcome? _outcome;
    private ITimer? _retry;
    private volatile bool _closed;

    public string Name => name;

    /// <summary>Gets or sets how many changes are waiting or running. Only <see cref="ServiceHost"/> may use
    /// it.</summary>
    public int Uses { get; set; }

    /// <summary>Gets the service's status; null if the group has not activated it.</summary>
    public ServiceStatus? Status => _outcome is { } outcome
        ? new ServiceStatus(_group, name, outcome.IsActive, outcome.Error)
        : null;

    /// <summary>Gets whether a change is running that was not abandoned.</summary>
    public bool IsBusy => !_last.IsCompleted && _settingUp is not { Code.IsAbandoned: true };

    private TimeProvider Time => host.Context.Options.TimeProvider;

    private Platform Platform => host.Context.Runtime.Platform;

    /// <summary>Abandons a running factory, which may hang, if the service has been changed or removed
    /// meanwhile.</summary>
    public void AbandonOutdated()
    {
        if (_settingUp is { } running && IsOutdated(running.Requested))
        {
            running.Code.Abandon();
        }
    }

    /// <summary>Activates, replaces or removes the service, after earlier changes.</summary>
    /// <param name="waiting">The services whose own code waits for this change.</param>
    /// <param name="retries">Whether to set up the service if it has failed before.</param>
    /// <exception cref="CallRefusedException">The node does not offer the service, or it failed.</exception>
    public Task UpdateAsync(IReadOnlyList<string> waiting, bool retries) =>
        Enqueue(() => UpdateNowAsync([.. waiting, _id], retries));

    /// <summary>Removes the service; later changes have no effect.</summary>
    public Task CloseAsync(TimeSpan handlersTimeout)
    {
        _closed = true;
        AbandonOutdated();
        return Enqueue(() => RemoveAsync([_id], handlersTimeout));
    }

    private static async Task RunAfterAsync(Task before, Func<Task> change)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        await change().ConfigureAwait(false);
    }

    /// <summary>Runs a change after the earlier changes, never on the calling thread.</summary>
    private Task Enqueue(Func<Task> change)
    {
        lock (_lock)
        {
            Task running = RunAfterAsync(_last, change);
            _last = running;
            return running;
        }
    }

    private bool IsOutdated(RequestedService requested) =>
        _closed || host.FindRequested(name) is not { } now || !now.Service.IsSameAs(requested.Service);

    private async Task UpdateNowAsync(IReadOnlyList<string> services, bool retries)
    {
        if (_closed || host.FindRequested(name) is not { } requested)
        {
            await RemoveAsync(services, ServiceHost.HandlersTimeout).ConfigureAwait(false);
            return;
        }

        if (_outcome is { IsActive: false } failed && !retries && failed.IsFor(requested))
        {
            throw new CallRefusedException(failed.Reason, failed.Error ?? string.Empty);
        }

        if (_outcome is { IsActive: true } active)
        {
            if (active.Requested.Service.IsSameAs(requested.Service))
            {
                Set(active with { Requested = requested });
                return;
            }

            await RemoveAsync(services, ServiceHost.HandlersTimeout).ConfigureAwait(false);
        }

        await ActivateAsync(requested, services).ConfigureAwait(false);
    }

    private async Task ActivateAsync(RequestedService requested, IReadOnlyList<string> services)
    {
        if (host.Catalogue.Find(name) is not { } factory)
        {
            string unknown = $"This program does not offer the service '{name}'.";
            Set(new Outcome(requested, null, CallResult.UnknownService, unknown, Failures: 0));
            ServiceLog.Unknown(host.Logger, name, _group);
            throw new CallRefusedException(CallResult.UnknownService, unknown);
        }

        ServiceRegistrations registrations = new(host.Context.Dispatcher.Handlers, _group, name);
        ServiceContext context =
            new(host.Context.Node, host.Group, name, requested.Service.Configuration, registrations);
        ServiceCodeRunner code = new(token => factory(context, token), services, CallbackFailed)
        {
            FailedLate = exception => ServiceLog.ActivationFailed(host.Logger, name, _group, exception),
        };
        if (await SetUpAsync(code, requested).ConfigureAwait(false) is not { } failure)
        {
            Set(new Outcome(requested, registrations, CallResult.Replied, null, Failures: 0));
            ServiceLog.Activated(host.Logger, name, _group);
            return;
        }

        await UndoAsync(registrations, services, ServiceHost.HandlersTimeout).ConfigureAwait(false);
        int failures = _outcome is { } before && before.IsFor(requested) ? before.Failures + 1 : 1;
        string error = ExceptionText.Describe(failure);
        Outcome failed = new(requested, null, CallResult.HandlerFailed, error, failures);
        Set(failed);
        ServiceLog.ActivationFailed(host.Logger, name, _group, failure);
        if (!code.IsAbandoned)
        {
            NodeTime.Of(Time).Loops.StartOnce("retrying a service", () => RetryLaterAsync(failed, code.Ended));
        }

        throw new CallRefusedException(CallResult.HandlerFailed, error);
    }

    /// <summary>Runs a factory, unless the service has been changed or removed meanwhile.</summary>
    /// <returns>Why it failed, or null.</returns>
    private async Task<Exception?> SetUpAsync(ServiceCodeRunner code, RequestedService requested)
    {
        _settingUp = new SetUp(requested, code);
        AbandonOutdated();
        Exception? failure = await code.RunAsync(ServiceHost.SetUpTimeout, Time, Platform).ConfigureAwait(false);
        _settingUp = null;
        return failure is OperationCanceledException && code.IsAbandoned
            ? new OperationCanceledException(
                _closed
                    ? "The service was stopped before its setup completed."
                    : "The service was changed again before its setup completed.")
            : failure;
    }

    /// <summary>Retries a failed setup with exponential backoff, starting at one second.</summary>
    private async Task RetryLaterAsync(Outcome failed, Task code)
    {
        if (!code.IsCompleted)
        {
            // Two factories at a time could need the same files and ports.
            ServiceLog.SetUpGoesOn(host.Logger, name, _group);
            await code.ConfigureAwait(false);
        }

        TimeSpan pause = ServiceHost.PauseAfter(failed.Failures);
        lock (_lock)
        {
            if (_closed || !ReferenceEquals(_outcome, failed))
            {
                return;
            }

            _retry = Time.CreateTimer(_ => _ = host.RetryAsync(name), null, pause, Timeout.InfiniteTimeSpan);
        }

        ServiceLog.TriedAgain(host.Logger, name, _group, pause);
    }

    private async Task RemoveAsync(IReadOnlyList<string> services, TimeSpan handlersTimeout)
    {
        ServiceRegistrations? active = _outcome?.Registrations;
        Set(null);
        if (active is null)
        {
            return;
        }

        await UndoAsync(active, services, handlersTimeout).ConfigureAwait(false);
        ServiceLog.Removed(host.Logger, name, _group);
    }

    private async Task UndoAsync(
        ServiceRegistrations registrations, IReadOnlyList<string> services, TimeSpan handlersTimeout)
    {
        if (!await registrations.RemoveHandlersAsync(handlersTimeout, Time).ConfigureAwait(false))
        {
            ServiceLog.HandlersGoOn(host.Logger, name, _group);
        }

        if (registrations.HasActions)
        {
            ServiceCodeRunner code = new(_ => registrations.RunActionsAsync(Failed), services, Failed);
            if (await code.RunAsync(ServiceHost.RemovalTimeout, Time, Platform).ConfigureAwait(false)
                is { } failure)
            {
                Failed(failure);
            }
        }

        void Failed(Exception exception) => ServiceLog.RemovalFailed(host.Logger, name, _group, exception);
    }

    private void CallbackFailed(Exception exception) =>
        ServiceLog.CallbackFailed(host.Logger, name, _group, exception);

    private void Set(Outcome? outcome)
    {
        lock (_lock)
        {
            _outcome = outcome;
            _retry?.Dispose();
            _retry = null;
        }
    }

    /// <summary>A running factory, and the service that it sets up.</summary>
    private sealed record SetUp(RequestedService Requested, ServiceCodeRunner Code);

    /// <summary>The outcome of a requested service: active with its registrations, or failed.</summary>
    private sealed record Outcome(
        RequestedService Requested,
        ServiceRegistrations? Registrations,
        CallResult Reason,
        string? Error,
        int Failures)
    {
        public bool IsActive => Registrations is not null;

        public bool IsFor(RequestedService requested) =>
            Requested.Version == requested.Version && Requested.Writer == requested.Writer;
    }
}
