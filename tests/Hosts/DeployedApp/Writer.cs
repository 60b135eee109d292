using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;

namespace NodeGroups.DeployedApp;

/// <summary>The load: numbered rounds, each with a message on every route.</summary>
internal sealed class Writer(INode node, Reader reader, IHubContext<NewsHub> hub, HybridCache cache, Database database)
{
    private const int LargeBytes = 100_000;
    private const int RoundsPerValue = 10;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    public async Task RunAsync(int rounds, CancellationToken stopping)
    {
        int round = 1;
        for (; round <= rounds && !stopping.IsCancellationRequested; round++)
        {
            await SendAsync(round, SizeOf(round));
            if (round % RoundsPerValue == 1)
            {
                await ChangeValuesAsync(round);
            }

            await Task.Delay(s_pause, CancellationToken.None);
        }

        // These are still under way when the node stops.
        for (int last = 0; last < 3; last++)
        {
            await SendAsync(round + last, LargeBytes);
        }
    }

    private static int SizeOf(int round) => (round % 200, round % 20) switch
    {
        (40, _) => 2_000_000,
        (_, 0) => LargeBytes,
        (_, 10) => 60_000,
        (_, int small) => small * small,
    };

    private async Task SendAsync(int round, int bytes)
    {
        News news = new(node.Name, round, new string('x', bytes));
        Journal.Write("sends", number: round);
        database.Write(node.Name, round);
        await cache.RemoveAsync(node.Name);
        await hub.Clients.All.SendAsync(NewsHub.ClientMethod, news);
        byte[] message = JsonSerializer.SerializeToUtf8Bytes(news);
        foreach (Member member in reader.Channel.Recipients)
        {
            await reader.Channel.SendAsync(member, message);
        }

        await node.All.GossipAsync(News.Topic, news);
    }

    /// <summary>Writes a value that lasts and one for the next time, and removes that of the last time.</summary>
    private async Task ChangeValuesAsync(int round)
    {
        string lasting = $"{node.Name}:{round}";
        string passing = $"{node.Name}:{round - RoundsPerValue}-";
        await reader.Values.SetAsync($"{lasting}-", round);
        if ((await reader.Values.SetAsync(lasting, round)).IsCopied)
        {
            Journal.Write("set", lasting);
        }

        if (round > RoundsPerValue && (await reader.Values.RemoveAsync(passing)).IsCopied)
        {
            Journal.Write("removed", passing);
        }
    }
}
