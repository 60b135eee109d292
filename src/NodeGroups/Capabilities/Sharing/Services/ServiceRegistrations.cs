using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Holds the handlers and cleanup actions that a service has registered for one group, until the service is
/// removed. Thread-safe.</summary>
internal sealed class ServiceRegistrations(HandlerTable table, GroupName group, string service) : IServiceRegistrations
{
    private readonly Lock _lock = new();
    private readonly List<IDisposable> _handlers = [];
    private readonly Stack<Func<ValueTask>> _actions = new();
    private readonly WorkCount _running = new();
    private bool _removed;

    /// <summary>Gets whether actions are left to run. For use after <see cref="RemoveHandlersAsync"/>.</summary>
    public bool HasActions => _actions.Count > 0;

    public void Handle<TRequest, TReply>(
        RpcMethod<TRequest, TReply> method, Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler)
    {
        ReservedNames.ThrowIfReserved(method.Name);
        lock (_lock)
        {
            ThrowIfRemoved();
            GroupName owner = group.IsReserved ? default : group;
            _handlers.Add(table.Add(new Handler<TRequest, TReply>(method, RunAsync), owner));
        }

        async ValueTask<TReply> RunAsync(TRequest request, CallContext call, CancellationToken cancellationToken)
        {
            Start(method.Name);
            try
            {
                return await handler(request, call, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                _running.Remove();
            }
        }
    }

    public void OnRemoved(Func<ValueTask> action)
    {
        lock (_lock)
        {
            ThrowIfRemoved();
            _actions.Push(action);
        }
    }

    /// <summary>Removes all handlers and waits for running ones. From now on nothing can be registered.</summary>
    /// <returns>False if handlers are still running after the timeout.</returns>
    public async Task<bool> RemoveHandlersAsync(TimeSpan timeout, TimeProvider time)
    {
        lock (_lock)
        {
            _removed = true;
            foreach (IDisposable handler in _handlers)
            {
                handler.Dispose();
            }

            _handlers.Clear();
        }

        try
        {
            await _running.WaitForNoneAsync().WaitAsync(timeout, time).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>Runs the actions, the last one first. For use after <see cref="RemoveHandlersAsync"/>.</summary>
    /// <param name="failed">Receives what an action throws.</param>
    public async ValueTask RunActionsAsync(Action<Exception> failed)
    {
        while (_actions.TryPop(out Func<ValueTask>? action))
        {
            try
            {
                await action().ConfigureAwait(false);
            }
            catch (Exception exception)
            {
                failed(exception);
            }
        }
    }

    private void ThrowIfRemoved()
    {
        if (_removed)
        {
            throw new InvalidOperationException($"The service '{service}' was removed.");
        }
    }

    /// <exception cref="CallRefusedException">The service was removed while the call waited to run.</exception>
    private void Start(string method)
    {
        lock (_lock)
        {
            if (_removed)
            {
                throw new CallRefusedException(
                    CallResult.UnknownMethod, $"The handler for '{method}' was removed with its service.");
            }

            _running.Add();
        }
    }
}
