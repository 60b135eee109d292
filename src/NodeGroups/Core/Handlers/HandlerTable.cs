using System.Collections.Concurrent;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Finds a node's handlers by method name, including the handlers that services register for one group.
/// Thread-safe.</summary>
/// <remarks>For a call through a group, the group's handler takes precedence over the node's handler.</remarks>
internal sealed class HandlerTable : IHandlerTarget
{
    private readonly ConcurrentDictionary<(GroupName Group, string Method), Handler> _handlers = new();
    private int _grouped;

    public IReadOnlyList<string> Methods =>
        [.. _handlers.Keys.Select(static key => key.Method).Distinct().Order(StringComparer.Ordinal)];

    public Handler? Find(GroupName group, string method)
    {
        if (!group.IsNone && Volatile.Read(ref _grouped) > 0
            && _handlers.TryGetValue((group, method), out Handler? own))
        {
            return own;
        }

        return _handlers.GetValueOrDefault((default, method));
    }

    /// <summary>Returns why there is no handler: the method is missing, or the whole service.</summary>
    public RawReply Explain(GroupName group, string method) => new(
        LacksService(group, method) ? CallResult.UnknownService : CallResult.UnknownMethod,
        $"The node has no handler for '{method}'.",
        default);

    /// <summary>Registers a handler for the node, or for one group.</summary>
    /// <exception cref="InvalidOperationException">The method has a handler.</exception>
    public IDisposable Add(Handler handler, GroupName group = default)
    {
        if (!_handlers.TryAdd((group, handler.Method), handler))
        {
            string where = group.IsNone ? "" : $" in group '{group}'";
            throw new InvalidOperationException(
                $"The method '{handler.Method}' already has a handler{where}. Dispose the existing registration "
                + "first.");
        }

        if (!group.IsNone)
        {
            Interlocked.Increment(ref _grouped);
        }

        return new Registration(this, handler, group);
    }

    /// <summary>Registers a handler for the node, replacing any existing handler of the method.</summary>
    public void Set(Handler handler) => _handlers[(default, handler.Method)] = handler;

    public void Set<TRequest, TReply>(RpcMethod<TRequest, TReply> method, Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler) =>
        Set(new Handler<TRequest, TReply>(method, handler));

    /// <summary>Returns whether no handler shares the part of the method's name before its last dot.</summary>
    private bool LacksService(GroupName group, string method)
    {
        int dot = method.LastIndexOf('.');
        string prefix = method[..(dot + 1)];
        return dot > 0 && !_handlers.Any(pair => (pair.Key.Group.IsNone || pair.Key.Group == group)
            && pair.Key.Method.StartsWith(prefix, StringComparison.Ordinal));
    }

    private sealed class Registration(HandlerTable table, Handler handler, GroupName group) : IDisposable
    {
        public void Dispose()
        {
            bool removed = table._handlers.TryRemove(new((group, handler.Method), handler));
            if (removed && !group.IsNone)
            {
                Interlocked.Decrement(ref table._grouped);
            }
        }
    }
}
