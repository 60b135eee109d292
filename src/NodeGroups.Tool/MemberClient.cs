using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Tool;

/// <summary>The CLI's connection to one member, over which it calls methods without joining the cluster.</summary>
internal sealed class MemberClient : IAsyncDisposable
{
    /// <summary>
    /// The extra time to wait for a reply, so that the member can report a timeout. It also limits the wait for the
    /// connection to close.
    /// </summary>
    private static readonly TimeSpan s_graceTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<CallReply>> _waiting = new();
    private readonly SemaphoreSlim _writing = new(1);
    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly Task _reading;
    private ulong _lastCall;

    private MemberClient(Socket socket, Stream stream, Peer member)
    {
        _socket = socket;
        _stream = stream;
        Member = member;
        _reading = ReadAsync();
    }

    public Peer Member { get; }

    /// <summary>Connects to the member at an address.</summary>
    /// <exception cref="HandshakeException">The member refuses, or no node answers there.</exception>
    /// <exception cref="SocketException">The address cannot be reached.</exception>
    /// <exception cref="NodeOptionsException">The key or certificate is not valid.</exception>
    /// <exception cref="TimeoutException">Nothing answers there in time.</exception>
    public static async Task<MemberClient> ConnectAsync(
        NodeAddress address, string clusterId, ClusterSecurity? security, CancellationToken cancellationToken)
    {
        NodeId id = NodeId.Create(new DeterministicRandom((ulong)Random.Shared.NextInt64()));

        // The member stores its callers by address, so use an address that is unique and cannot be resolved.
        NodeAddress own = new($"tool-{id}.invalid", 1);
        TransportContext context = new()
        {
            NodeId = id,
            Name = "nodegroups-tool",
            ClusterId = clusterId,
            Listen = own,
            Security = security,
        };
        if (security is null or { Source: PlainTextSource })
        {
            return await ConnectAsync(context, address, PlainStreams.Instance, cancellationToken);
        }

        using CredentialStore credentials = new(context, security, NullLogger.Instance, isMember: false);
        try
        {
            TlsStreams upgrade = new(credentials, security.AllowInsecurePeers);
            return await ConnectAsync(context, address, upgrade, cancellationToken);
        }
        catch (HandshakeException exception) when (exception.IsPlainPeer && security.AllowInsecurePeers)
        {
            return await ConnectAsync(context, address, PlainStreams.Instance, cancellationToken);
        }
    }

    /// <summary>Calls a method of the member, with the argument as its handler reads it.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    public async Task<CallReply> CallAsync(
        string group,
        string method,
        byte[] argument,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        string trace = "")
    {
        ulong id = Interlocked.Increment(ref _lastCall);
        TaskCompletionSource<CallReply> waiter = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting[id] = waiter;
        try
        {
            GroupName name = group.Length == 0 ? default : new GroupName(group);
            await WriteAsync(new CallRequest(id, name, method, timeout, trace, argument));
            await Task.WhenAny(waiter.Task, _reading).WaitAsync(timeout + s_graceTimeout, cancellationToken);
            return waiter.Task.IsCompleted
                ? await waiter.Task
                : throw new IOException("The connection ended.");
        }
        catch (TimeoutException)
        {
            return new CallReply(id, CallResult.TimedOut, DescribeTimeout(method, timeout), default);
        }
        catch (OperationCanceledException)
        {
            await WriteAsync(new CallCancel(id));
            throw;
        }
        finally
        {
            _waiting.TryRemove(id, out _);
        }
    }

    public static string DescribeTimeout(string method, TimeSpan timeout) =>
        CallErrors.DescribeTimeout(method, timeout, "--timeout");

    /// <summary>Closes the connection gracefully, so that the member logs nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await _stream.WriteAsync(new byte[sizeof(uint)]);
            _socket.Shutdown(SocketShutdown.Send);
            await _reading.WaitAsync(s_graceTimeout);
        }
        catch (Exception exception) when (exception is IOException or SocketException or TimeoutException)
        {
            // It has ended already.
        }

        await _stream.DisposeAsync();
        _socket.Dispose();
        _writing.Dispose();
    }

    private static async Task<MemberClient> ConnectAsync(
        TransportContext context, NodeAddress address, IStreamUpgrade upgrade, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(context.Limits.HandshakeTimeout);
        Socket? socket = null;
        try
        {
            IPAddress[] found = await context.Resolver
                .FindAsync(address.Host, context.Limits.DialTimeout, limit.Token);
            socket = await ParallelConnect.RunAsync(
                found,
                (ip, cancelled) => TcpSockets.ConnectAsync(new IPEndPoint(ip, address.Port), cancelled),
                context.TimeProvider,
                limit.Token);
            UpgradedStream upgraded = await upgrade.UpgradeAsync(socket, true, limit.Token);
            IPAddress remote = ((IPEndPoint)socket.RemoteEndPoint!).Address;
            HandshakeResult member = await new Handshake(context, context.Listen)
                .DialAsync(upgraded, remote, default, isIdentityQuery: false, limit.Token);
            return new MemberClient(socket, upgraded.Stream, member.Peer);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            socket?.Dispose();
            throw new TimeoutException("The node did not respond in time.", exception);
        }
        catch
        {
            socket?.Dispose();
            throw;
        }
    }

    private async Task WriteAsync(ProtocolMessage message)
    {
        ArrayBufferWriter<byte> frame = new();
        MessageCodec.Encode(Member.Id, message, frame);
        await _writing.WaitAsync();
        try
        {
            await _stream.WriteAsync(frame.WrittenMemory);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Reads replies until the connection ends. Never throws.</summary>
    private async Task ReadAsync()
    {
        byte[] length = new byte[sizeof(int)];
        try
        {
            while (true)
            {
                await _stream.ReadExactlyAsync(length);
                int size = BinaryPrimitives.ReadInt32LittleEndian(length);
                if (size is < FrameHeader.Size or > ProtocolLimits.MaximumFrameBytes)
                {
                    return; // The member closes the connection.
                }

                byte[] frame = new byte[size];
                length.CopyTo(frame, 0);
                await _stream.ReadExactlyAsync(frame.AsMemory(length.Length));
                MessageCodec.Decode(frame, out _, out ProtocolMessage? message);
                if (message is CallReply reply && _waiting.TryGetValue(reply.CallId, out var waiter))
                {
                    waiter.TrySetResult(reply);
                }
            }
        }
        catch (Exception exception) when (exception is IOException or SocketException or ObjectDisposedException)
        {
            // The connection ended.
        }
    }
}
