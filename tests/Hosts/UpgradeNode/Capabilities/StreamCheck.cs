using System.Collections.Concurrent;

namespace NodeGroups.UpgradeHost;

/// <summary>Sends numbered messages to each peer, also while nodes join and leave. All must arrive once and in order,
/// from the first to the one that a node sends as it stops.</summary>
internal abstract class StreamCheck(string self) : CapabilityCheck
{
    private const int LeastMessagesPerStep = 8;

    private static readonly TimeSpan s_sendInterval = TimeSpan.FromMilliseconds(25);

    private readonly Dictionary<string, Task> _sending = [];
    private readonly ConcurrentDictionary<string, StreamMessage> _latest = new();
    private volatile string[] _recipients = [];

    public override Task StopAsync()
    {
        _recipients = [];
        return Task.WhenAll(_sending.Values);
    }

    /// <summary>Finds the route to a peer that this node meets for the first time.</summary>
    /// <returns>The function that sends to it.</returns>
    protected abstract Task<Func<StreamMessage, Task>> ConnectAsync(string peer, CancellationToken limit);

    protected void OnReceived(StreamMessage message)
    {
        int expected = LatestNumberOf(message.Sender) + 1;
        if (message.Number == expected)
        {
            Findings.RecordReceived(message.Sender);
        }
        else
        {
            Findings.RecordProblem($"Message {message.Number} of {message.Sender} came instead of {expected}.");
        }

        _latest[message.Sender] = message;
    }

    protected override async Task ActAsync(CheckRequest request, CancellationToken limit)
    {
        _recipients = request.Peers;
        foreach (string peer in request.Peers.Where(peer => !_sending.ContainsKey(peer)))
        {
            _sending[peer] = SendAsync(peer, await ConnectAsync(peer, limit));
        }
    }

    protected override async Task VerifyAsync(CheckRequest request, CancellationToken limit)
    {
        await Task.WhenAll(request.Peers.Select(peer =>
        {
            int awaited = LatestNumberOf(peer) + LeastMessagesPerStep;
            return WaitForAsync($"message {awaited} of {peer}", () => LatestNumberOf(peer) >= awaited, limit);
        }));
        foreach (string stopped in request.Stopped.Where(_latest.ContainsKey))
        {
            await WaitForAsync($"the last message of {stopped}", () => _latest[stopped].IsLast, limit);
        }
    }

    private int LatestNumberOf(string sender) => _latest.GetValueOrDefault(sender)?.Number ?? 0;

    private async Task SendAsync(string peer, Func<StreamMessage, Task> send)
    {
        try
        {
            int number = 1;
            while (_recipients.Contains(peer))
            {
                await send(new StreamMessage(self, peer, number++, IsLast: false));
                await Task.Delay(s_sendInterval);
            }

            await send(new StreamMessage(self, peer, number, IsLast: true));
        }
        catch (Exception exception)
        {
            Findings.RecordProblem($"Sending to {peer} failed: {exception.Message}");
        }
    }
}
