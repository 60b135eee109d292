using System.Net;
using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Resolves host names to IP addresses, with a timeout. Thread-safe.</summary>
/// <remarks>The system's lookup blocks its thread, for many seconds if no DNS server responds. So lookups run on a few
/// dedicated threads, and callers can stop waiting. Concurrent requests for the same name share a lookup.</remarks>
/// <param name="lookUp">Queries the system, and blocks.</param>
/// <param name="timeProvider">The clock.</param>
internal sealed class HostResolver(Func<string, IPAddress[]> lookUp, TimeProvider timeProvider)
{
    /// <summary>The number of look-ups that run at the same time.</summary>
    public const int LookUpLimit = 4;

    private const int KnownLimit = 1024;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, LookUp> _running = [];
    private readonly Queue<LookUp> _waiting = new();
    private readonly Dictionary<string, IPAddress[]> _known = [];
    private int _threads;

    /// <summary>Gets the resolver that all nodes of this process share.</summary>
    public static HostResolver Default { get; } = new(Dns.GetHostAddresses, TimeProvider.System);

    /// <summary>Parses a host that is an IP address. An IPv4-mapped IPv6 address becomes IPv4.</summary>
    /// <returns>The address; null if the host is a name.</returns>
    public static IPAddress? ParseAddress(string host) =>
        IPAddress.TryParse(host, out IPAddress? ip) ? Plain(ip) : null;

    /// <summary>Finds the addresses of a host. If the look-up fails or takes too long, returns the last good
    /// answer.</summary>
    /// <param name="host">A name or an IP address.</param>
    /// <param name="timeout">The time limit of the look-up.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    /// <returns>At least one address, in the order to try them.</returns>
    /// <exception cref="SocketException">There is no host of that name, or the look-up failed.</exception>
    /// <exception cref="TimeoutException">The look-up took too long.</exception>
    public async ValueTask<IPAddress[]> FindAsync(
        string host, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (ParseAddress(host) is { } ip)
        {
            return [ip];
        }

        LookUp running = GetOrStart(host, out IPAddress[]? known);
        TimeSpan left = known is null ? timeout : timeout - timeProvider.GetElapsedTime(running.StartedAt);
        try
        {
            return await running.Task
                .WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, timeProvider, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e)
            when (known is not null && (e is TimeoutException || (e is SocketException && !IsHostNotFound(e))))
        {
            return known;
        }
    }

    /// <summary>Returns whether an error is the definite reply that the host does not exist.</summary>
    public static bool IsHostNotFound(Exception e) =>
        e is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData };

    private static IPAddress Plain(IPAddress ip) => ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : ip;

    private LookUp GetOrStart(string host, out IPAddress[]? known)
    {
        LookUp? running;
        lock (_gate)
        {
            known = _known.GetValueOrDefault(host);
            if (_running.TryGetValue(host, out running))
            {
                return running;
            }

            running = new LookUp(host, timeProvider.GetTimestamp());
            _running.Add(host, running);
            _waiting.Enqueue(running);
            if (_threads == LookUpLimit)
            {
                return running;
            }

            _threads++;
        }

        StartThread();
        return running;
    }

    private void StartThread()
    {
        try
        {
            new Thread(Work) { IsBackground = true, Name = "NodeGroups names" }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The system cannot create another thread, for example in a container with a process limit.
            ThreadPool.UnsafeQueueUserWorkItem(static resolver => resolver.Work(), this, preferLocal: false);
        }
    }

    private void Work()
    {
        while (true)
        {
            LookUp? next;
            lock (_gate)
            {
                if (!_waiting.TryDequeue(out next))
                {
                    _threads--;
                    return;
                }
            }

            try
            {
                IPAddress[] found = [.. lookUp(next.Host).Select(Plain)];
                End(next, found.Length > 0 ? found : throw new SocketException((int)SocketError.HostNotFound));
                next.SetResult(found);
            }
            catch (Exception e)
            {
                // The system throws other exceptions for malformed names.
                e = e is SocketException ? e : new SocketException((int)SocketError.HostNotFound);
                End(next, found: null, isForgotten: IsHostNotFound(e));
                next.SetException(e);

                // Observe the exception, because all callers may have stopped waiting.
                _ = next.Task.Exception;
            }
        }
    }

    private void End(LookUp ended, IPAddress[]? found, bool isForgotten = false)
    {
        lock (_gate)
        {
            _running.Remove(ended.Host);
            if (isForgotten)
            {
                _known.Remove(ended.Host);
            }
            else if (found is not null && (_known.Count < KnownLimit || _known.ContainsKey(ended.Host)))
            {
                _known[ended.Host] = found;
            }
        }
    }

    private sealed class LookUp(string host, long startedAt)
        : TaskCompletionSource<IPAddress[]>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public string Host { get; } = host;

        public long StartedAt { get; } = startedAt;
    }
}
