using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Transport;

namespace NodeGroups.Tests;

/// <summary>The options that time the search for seed nodes.</summary>
internal sealed class SeedFinderTests
{
    private static readonly TimeSpan s_dialTimeout = TimeSpan.FromSeconds(7);
    private static readonly TimeSpan s_rejoinInterval = TimeSpan.FromSeconds(77);

    [TestCase(false, 1)]
    [TestCase(true, 77)]
    public async Task Silent_name_server_should_cost_the_dial_timeout_and_be_queried_again_after_the_pause(
        bool hasJoined, int pauseSeconds)
    {
        WaitingTimes time = new();
        TaskCompletionSource<IPAddress[]> answer = new();
        NodeOptions options = new() { TimeProvider = time, Seeds = { new NodeAddress("orders", 7400) } };
        options.Transport = options.Transport with { DialTimeout = s_dialTimeout };
        options.Membership = options.Membership with { RejoinInterval = s_rejoinInterval };
        SeedFinder finder = new(options, new HostResolver(_ => answer.Task.Result, time), NullLogger.Instance);
        using CancellationTokenSource stop = new();

        Task search = finder.RunAsync(static _ => false, () => hasJoined, static _ => { }, stop.Token);
        TimeSpan patience = await time.Waits.ReadAsync();
        time.Advance(patience);
        TimeSpan pause = await time.Waits.ReadAsync();
        await stop.CancelAsync();
        answer.SetResult([IPAddress.Loopback]);
        await search;

        Assert.That((patience, pause), Is.EqualTo((s_dialTimeout, TimeSpan.FromSeconds(pauseSeconds))));
    }
}
