using System.Diagnostics;
using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Sends the messages of one load in a server, as many as it is allowed.</summary>
internal sealed class LoadSender : IDisposable
{
    private readonly SemaphoreSlim _allowed = new(0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _sending;
    private int _sent;

    /// <param name="load">The id of the load.</param>
    /// <param name="senders">The number of tasks, each of which awaits its sends.</param>
    /// <param name="addresses">The ways to address the clients, which are used in turn.</param>
    public LoadSender(int load, int senders, IClientProxy[] addresses) =>
        _sending = Task.WhenAll(Enumerable.Range(0, senders).Select(_ => SendAsync(load, addresses)));

    public void Allow(int messages) => _allowed.Release(messages);

    /// <returns>The number of messages that were sent.</returns>
    public async Task<int> StopAsync()
    {
        await _stopping.CancelAsync();
        await _sending;
        return _sent;
    }

    public void Dispose()
    {
        _allowed.Dispose();
        _stopping.Dispose();
    }

    private async Task SendAsync(int load, IClientProxy[] addresses)
    {
        while (true)
        {
            await _allowed.WaitAsync(_stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_stopping.IsCancellationRequested)
            {
                return;
            }

            LoadMessage message = new(load, Interlocked.Increment(ref _sent) - 1, Stopwatch.GetTimestamp());
            await addresses[message.Number % addresses.Length].SendAsync(LoadHub.Method, message.ToString());
        }
    }
}
