using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Routing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>A small body travels with the head of its request, and still has the endpoint's size limit.</summary>
internal sealed class SmallBodyTests
{
    private const int Limit = 16 * 1024 - 100;

    [TestCase(1)]
    [TestCase(Limit)]
    public async Task Small_body_should_need_no_further_round_trip(int bytes)
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(Map);

        Assert.That(await PostAsync(pair, "1", bytes), Does.Contain($"holder read {bytes} bytes at once"));
    }

    [Test]
    public async Task Holder_should_apply_the_limit_of_its_endpoint()
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(Map);

        Assert.That(await PostAsync(pair, "1", Limit + 1), Does.StartWith("HTTP/1.1 413"));
    }

    /// <remarks>Each request reserves about 4.5 KB on the entry, and its body would take 16 KB more.</remarks>
    [Test]
    public async Task Bodies_should_not_take_the_memory_that_further_requests_need()
    {
        const int Requests = 90;
        int running = 0;
        TaskCompletionSource allRun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using KestrelPair pair = await KestrelPair.StartAsync(
            web => RoutedApp.Map(web).MapPost("/small", () =>
            {
                _ = Interlocked.Increment(ref running) == Requests && allRun.TrySetResult();
                return allRun.Task;
            }),
            static services => services.AddSingleton(new RoutingLimits(StreamBytes: 1 << 20)));
        Task<string>[] responses = [.. Enumerable.Range(0, Requests).Select(_ => PostAsync(pair, "1", Limit))];

        await Task.WhenAny(responses);
        allRun.TrySetResult();

        Assert.That(await Task.WhenAll(responses), Is.All.StartsWith("HTTP/1.1 200"));
    }

    /// <remarks>The clock stands still, so that the entry remembers the former holder.</remarks>
    [TestCase(Limit, "entry read 16284 bytes at once after a look")]
    [TestCase(Limit + 1, "HTTP/1.1 413")]
    public async Task Refused_request_should_run_on_its_entry_with_its_body_and_its_limit(int bytes, string expected)
    {
        StoppableClock clock = new();
        await using KestrelPair pair =
            await KestrelPair.StartAsync(Map, services => services.AddSingleton<TimeProvider>(clock));
        IKeyHold hold = (await pair.Holder.Services.GetRequiredService<IHolders>().TryHoldAsync("jobs/2"))!;
        await PostAsync(pair, "1", 1);

        clock.StoppedAt = clock.GetTimestamp();
        string first = await PostAsync(pair, "2", 1);
        hold.Dispose();
        string second = await PostAsync(pair, "2", bytes);
        clock.StoppedAt = null;

        Assert.That(first, Does.Contain("holder read"));
        Assert.That(second, Does.Contain(expected));
    }

    private static void Map(WebApplication web) =>
        RoutedApp.Map(web).MapPost("/small", [RequestSizeLimit(Limit)] static async (HttpRequest request, INode node) =>
        {
            ValueTask<int> reading = request.Body.ReadAsync(new byte[Limit]);
            string when = reading.IsCompleted ? "at once" : "later";
            string how = request.Body is PeekedBody ? " after a look" : "";
            return $"{node.Name} read {await reading} bytes {when}{how}";
        });

    /// <summary>Sends the head and the body in one write.</summary>
    private static async Task<string> PostAsync(KestrelPair pair, string job, int bytes)
    {
        using TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, KestrelPair.UrlOf(pair.Entry, "/").Port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
            $"POST /jobs/{job}/small HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: {bytes}\r\n\r\n"
            + new string('x', bytes)));
        using StreamReader response = new(client.GetStream());
        return await response.ReadToEndAsync();
    }

    private sealed class StoppableClock : TimeProvider
    {
        public long? StoppedAt { get; set; }

        public override long GetTimestamp() => StoppedAt ?? base.GetTimestamp();
    }
}
