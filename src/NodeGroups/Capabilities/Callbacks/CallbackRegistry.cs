using System.Text.Json.Serialization.Metadata;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Creates, invokes and serves a node's remote callbacks, which other nodes call by a token. It deletes
/// expired callbacks every 30 seconds.</summary>
internal sealed class CallbackRegistry : ICallbackRegistry, IDisposable
{
    public const string MethodName = ReservedNames.InvokeCallback;

    private static readonly TimeSpan s_cleanInterval = TimeSpan.FromSeconds(30);

    private readonly NodeContext _context;
    private readonly CallbackTable _table;
    private readonly ITimer _cleaning;

    public CallbackRegistry(NodeContext context)
    {
        NodeOptions options = context.Options;
        _context = context;
        _table = new CallbackTable(options.CallbackLimit);
        context.Dispatcher.Handlers.Add(new InvokeHandler(this));
        _cleaning = options.TimeProvider.CreateTimer(
            static state => ((CallbackRegistry)state!).Clean(), this, s_cleanInterval, s_cleanInterval);
    }

    public int Count => _table.Count;

    private MonotonicTime Now => _context.Runtime.Now;

    public RemoteCallback<TRequest, TReply> Create<TRequest, TReply>(
        Func<TRequest, CallContext, CancellationToken, ValueTask<TReply>> handler,
        JsonTypeInfo<TRequest> request,
        JsonTypeInfo<TReply> reply,
        TimeSpan? lease = null)
    {
        ArgumentNullException.ThrowIfNull(handler);
        RpcMethod<TRequest, TReply> method = RpcMethod.Create(MethodName, request, reply);
        _context.ThrowIfStopped();
        MonotonicTime now = Now;
        CallbackToken token =
            new(_context.Id, _context.Address, _context.Runtime.Platform.DrawSecret(CallbackToken.SecretDigits));
        CallbackEntry entry = new(new Handler<TRequest, TReply>(method, handler)) { Expires = now + Lease(lease) };
        _table.Add(token.Secret, entry, now);
        return new RemoteCallback<TRequest, TReply>(token);
    }

    public ValueTask<TReply> InvokeAsync<TRequest, TReply>(
        RemoteCallback<TRequest, TReply> callback,
        TRequest request,
        JsonTypeInfo<TRequest> requestType,
        JsonTypeInfo<TReply> replyType,
        CallOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(callback);
        ArgumentNullException.ThrowIfNull(requestType);
        ArgumentNullException.ThrowIfNull(replyType);
        _context.ThrowIfStopped();
        CallOptions chosen = options ?? CallOptions.Default;
        chosen.Validate();
        byte[] payload = CallbackPayload.Write(callback.Parts.Secret, request, requestType);
        _context.Caller.ThrowIfTooLarge(payload, nameof(request));
        Peer owner = new(callback.Parts.Owner, callback.Parts.Address);
        OutgoingCall call = new(owner, default, MethodName, payload, chosen.Timeout);
        return _context.Caller.CallAsync(call, new JsonFormat<TReply>(replyType), cancellationToken);
    }

    public bool Renew(string token, TimeSpan? lease = null)
    {
        CallbackToken parts = CallbackToken.Parse(token);
        TimeSpan chosen = Lease(lease);
        MonotonicTime now = Now;
        return parts.Owner == _context.Id && _table.Renew(parts.Secret, now, now + chosen);
    }

    public bool Revoke(string token)
    {
        CallbackToken parts = CallbackToken.Parse(token);
        return parts.Owner == _context.Id && _table.Revoke(parts.Secret, Now);
    }

    public void Dispose()
    {
        _cleaning.Dispose();
        _table.Clear();
    }

    private void Clean() => _table.EndExpired(Now);

    private TimeSpan Lease(TimeSpan? lease)
    {
        TimeSpan chosen = lease ?? _context.Options.CallbackLease;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(chosen, TimeSpan.Zero, nameof(lease));
        return chosen;
    }

    private sealed class InvokeHandler(CallbackRegistry registry) : Handler(MethodName, isBuiltIn: false)
    {
        public override ValueTask<RawReply> RunAsync(
            ReadOnlyMemory<byte> payload,
            CallContext context,
            PayloadBuffer? buffer,
            CancellationToken cancellationToken)
        {
            if (!CallbackPayload.TryReadSecret(payload, out string? secret))
            {
                return Refuse(CallResult.BadArgument, "The argument does not start with a callback token.");
            }

            if (registry._table.Find(secret, registry.Now, out CallResult missing) is not { } entry)
            {
                return Refuse(missing, Explain(missing));
            }

            return CallbackPayload.TryFindValue(payload, out ReadOnlyMemory<byte> json)
                ? entry.Handler.RunAsync(json, context, buffer, cancellationToken)
                : Refuse(CallResult.BadArgument, "The argument has no value after the callback token.");
        }

        private static ValueTask<RawReply> Refuse(CallResult result, string problem) =>
            ValueTask.FromResult(new RawReply(result, problem, default));

        private static string Explain(CallResult missing) => missing switch
        {
            CallResult.CallbackExpired => "The callback's lease has expired.",
            CallResult.CallbackRevoked => "The callback was revoked.",
            _ => "The called node has no such callback.",
        };
    }
}
