using System.Buffers;
using System.IO.Pipelines;
using System.Security.Claims;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>A client that speaks to SignalR's own connection handler through pipes. Thousands of sequences would take
/// too long with HTTP. Every method has three arguments: the caller, a number and a value.</summary>
internal sealed class PipeClient : IInvocationBinder
{
    /// <summary>The method of a message that ends the step with its number.</summary>
    public const string Marker = "Marker";

    /// <summary>The start of the text for <see cref="Reply.Error"/>.</summary>
    public const string Error = "The client fails at";

    private static readonly IHubProtocol s_json = new JsonHubProtocol();
    private static readonly IHubProtocol s_messagePack = new MessagePackHubProtocol();

    // The server scans an incomplete message again after each read, so it gets each of ours in one piece.
    private readonly Pipe _toServer = new(new PipeOptions(pauseWriterThreshold: 0, useSynchronizationContext: false));
    private readonly Pipe _fromServer = new(new PipeOptions(useSynchronizationContext: false));
    private readonly Channel<Received> _received = Channel.CreateUnbounded<Received>();
    private readonly IHubProtocol _protocol;
    private readonly Dictionary<object, object?> _items = [];
    private readonly Task _reading;

    public PipeClient(Connect connect, ConnectionHandler handler)
    {
        Connect = connect;
        _protocol = connect.UsesMessagePack ? s_messagePack : s_json;
        _reading = RunAsync(handler);
    }

    public Connect Connect { get; }

    /// <summary>Gets the kind of argument that its protocol cannot serialize.</summary>
    public Payload Unsuitable => Connect.UsesMessagePack ? Payload.OnlyForJson : Payload.OnlyForMessagePack;

    /// <summary>Gets whether the connection was open at the end of the last step.</summary>
    public bool IsOpen { get; private set; } = true;

    /// <summary>Gets the groups that the application has added it to.</summary>
    public HashSet<string> Groups { get; } = [];

    /// <summary>Gets or sets what happens for <see cref="Reply.CallerCancels"/>.</summary>
    public Action? CancelCaller { get; set; }

    /// <summary>Returns what arrives until the markers of a step have come, or the connection has ended.</summary>
    public async Task<List<Received>> ReadStepAsync(int step, int markers)
    {
        List<Received> messages = [];
        await foreach (Received message in _received.Reader.ReadAllAsync())
        {
            if (message.Method != Marker)
            {
                messages.Add(message);
            }
            else if (message.Number == step && --markers == 0)
            {
                return messages;
            }
        }

        IsOpen = false;
        await _reading;
        return messages;
    }

    /// <summary>Closes the connection, and waits until the server has removed it.</summary>
    public async Task DisconnectAsync(bool hasFarewell)
    {
        if (hasFarewell)
        {
            _items[TwinHub.FarewellKey] = true;
        }

        await _toServer.Writer.CompleteAsync();
        await _reading;
    }

    public IReadOnlyList<Type> GetParameterTypes(string methodName) => [typeof(int), typeof(int), typeof(object)];

    public Type GetReturnType(string invocationId) => throw new NotSupportedException();

    public Type GetStreamItemType(string streamId) => throw new NotSupportedException();

    private async Task RunAsync(ConnectionHandler handler)
    {
        try
        {
            HandshakeProtocol.WriteRequestMessage(new(_protocol.Name, _protocol.Version), _toServer.Writer);
            await _toServer.Writer.FlushAsync();
            _ = ServeAsync(handler);
            await ReadAsync();
        }
        finally
        {
            _received.Writer.Complete();
        }
    }

    private async Task ServeAsync(ConnectionHandler handler)
    {
        Claim[] claims = Connect.User is null ? [] : [new Claim(ClaimTypes.NameIdentifier, Connect.User)];
        await using DefaultConnectionContext connection = new(Connect.ConnectionId)
        {
            Transport = new DuplexPipe(_toServer.Reader, _fromServer.Writer),
            User = new ClaimsPrincipal(new ClaimsIdentity(claims)),
            Items = _items,
        };
        Task serving = handler.OnConnectedAsync(connection);
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _fromServer.Writer.CompleteAsync(serving.Exception);
    }

    private async Task ReadAsync()
    {
        bool hasHandshake = false;
        ReadResult read;
        do
        {
            read = await _fromServer.Reader.ReadAsync();
            ReadOnlySequence<byte> bytes = read.Buffer;
            hasHandshake = hasHandshake || HandshakeProtocol.TryParseResponseMessage(ref bytes, out _);
            while (hasHandshake && Parse(ref bytes) is { } message)
            {
                await OnMessageAsync(message);
            }

            _fromServer.Reader.AdvanceTo(bytes.Start, bytes.End);
        }
        while (!read.IsCompleted);

        await _fromServer.Reader.CompleteAsync();
    }

    private HubMessage? Parse(ref ReadOnlySequence<byte> bytes)
    {
        try
        {
            return _protocol.TryParseMessage(ref bytes, this, out HubMessage? message) ? message : null;
        }
        catch (InvalidDataException)
        {
            // SignalR leaves half a message in the stream when a serializer throws.
            return new CloseMessage("unreadable");
        }
    }

    private async Task OnMessageAsync(HubMessage message)
    {
        if (message is not PingMessage)
        {
            _received.Writer.TryWrite(Received.From(message));
        }

        if (message is InvocationMessage { InvocationId: { } id } request)
        {
            await ReplyAsync(id, Enum.Parse<Reply>(request.Target), $"{request.Arguments[1]}");
        }
    }

    private async Task ReplyAsync(string id, Reply reply, string number)
    {
        if (reply == Reply.ClientDisconnects)
        {
            await _toServer.Writer.CompleteAsync();
        }
        else if (reply == Reply.CallerCancels)
        {
            CancelCaller?.Invoke();
        }
        else
        {
            await _toServer.Writer.WriteAsync(_protocol.GetMessageBytes(reply switch
            {
                Reply.Null => CompletionMessage.WithResult(id, null),
                Reply.NoResult => CompletionMessage.Empty(id),
                Reply.WrongType => CompletionMessage.WithResult(id, new[] { 1 }),
                Reply.Error => CompletionMessage.WithError(id, $"{Error} {number}"),
                Reply.Oversized => CompletionMessage.WithResult(id, Payloads.OversizedText),
                _ => CompletionMessage.WithResult(id, $"Result {number}"),
            }));
        }
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
