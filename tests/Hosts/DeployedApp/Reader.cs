using System.Text.Json;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Caching.Hybrid;
using NodeGroups.Channels;
using NodeGroups.Delivery;
using NodeGroups.Values;

namespace NodeGroups.DeployedApp;

/// <summary>Records what arrives of each <see cref="Writer"/>.</summary>
internal sealed class Reader(INode node, HybridCache cache, Database database) : IChannelReceiver
{
    /// <summary>Longer than any run, so that no expiry can pass for an invalidation.</summary>
    private static readonly HybridCacheEntryOptions s_lasting =
        new() { Expiration = TimeSpan.FromDays(1), LocalCacheExpiration = TimeSpan.FromDays(1) };

    public INodeChannel Channel { get; private set; } = null!;

    public ISharedValues<int> Values { get; private set; } = null!;

    public async Task ConnectAsync(string url)
    {
        Values = await node.All.GetValuesAsync(ValueMap.Create<int>("orders"));
        RecordValues();
        Channel = await node.OpenChannelAsync("news", this);
        Journal.Write("listens", "channel");

        // The client lives as long as the process.
        HubConnection client = new HubConnectionBuilder()
            .WithUrl(url + NewsHub.Path, HttpTransportType.WebSockets, options =>
            {
                options.SkipNegotiation = true;
                options.WebSocketConfiguration = socket => socket.Proxy = null;
            })
            .Build();
        client.On<News>(NewsHub.ClientMethod, news => Record("hub", news));
        await client.StartAsync();
        await client.InvokeAsync<string>(nameof(NewsHub.GetConnectionId));
        Journal.Write("listens", "hub");
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        await using ISubscription<News> news = node.All.Subscribe(News.Topic);
        Journal.Write("listens", "message");
        Journal.Write("listens", "cache");
        await Task.Yield();
        try
        {
            await Task.WhenAll(ReadAsync(news, stopping), WatchLossAsync(news, stopping), PollAsync(stopping));
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The instance stops.
        }
    }

    public void OnMessage(Member sender, ReadOnlyMemory<byte> message) =>
        Record("channel", JsonSerializer.Deserialize<News>(message.Span)!);

    public void OnGap(Member sender) => Journal.Write("lost", "channel");

    public void OnMemberLost(Member member)
    {
        // One that is lost too early shows by its missing messages.
    }

    private static void Record(string route, News news) => Journal.Write("got", $"{route}/{news.Sender}", news.Number);

    private static async Task ReadAsync(ISubscription<News> news, CancellationToken stopping)
    {
        await foreach (Rumor<News> rumor in news.WithCancellation(stopping))
        {
            Record("message", rumor.Value);
        }
    }

    private static async Task WatchLossAsync(ISubscription<News> news, CancellationToken stopping)
    {
        await foreach (LossReport report in news.WatchLossAsync(stopping))
        {
            Journal.Write("lost", "message", report.Lost + report.Dropped + report.Unreadable);
        }
    }

    private async Task PollAsync(CancellationToken stopping)
    {
        Dictionary<string, int> seen = [];
        while (true)
        {
            foreach (string key in database.Keys)
            {
                int number = await cache.GetOrCreateAsync(
                    key, _ => ValueTask.FromResult(database.Read(key)), s_lasting, cancellationToken: stopping);
                if (seen.GetValueOrDefault(key) != number)
                {
                    seen[key] = number;
                    Journal.Write("got", $"cache/{key}", number);
                }
            }

            await Task.Delay(TimeSpan.FromSeconds(1), stopping);
            RecordValues();
        }
    }

    private void RecordValues()
    {
        if (Values is { IsComplete: true })
        {
            Journal.Write("has", string.Join(',', Values.Entries.Keys));
        }
    }
}
