using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Tests.Processes;
using NodeGroups.Transport;

namespace NodeGroups.Tests;

/// <summary>The search for seed nodes: its times, and what it tells the machine.</summary>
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
        HostResolver resolver = new(_ => answer.Task.Result, time);
        SeedFinder finder = new(options, resolver, NullLogger.Instance, static _ => false, static _ => { });
        using CancellationTokenSource stop = new();

        Task search = finder.RunAsync(() => hasJoined, stop.Token);
        TimeSpan patience = await time.Waits.ReadAsync();
        time.Advance(patience);
        TimeSpan pause = await time.Waits.ReadAsync();
        await stop.CancelAsync();
        answer.SetResult([IPAddress.Loopback]);
        await search;

        Assert.That((patience, pause), Is.EqualTo((s_dialTimeout, TimeSpan.FromSeconds(pauseSeconds))));
    }

    [TestCase(SocketError.HostNotFound, true)]
    [TestCase(SocketError.NoData, true)]
    [TestCase(SocketError.TryAgain, false)]
    [TestCase(SocketError.NoRecovery, false)]
    public async Task Only_a_name_that_does_not_exist_should_count_as_an_answer(SocketError error, bool isAnswer)
    {
        NodeOptions options = new() { Seeds = { new NodeAddress("orders", 7400) } };

        (bool isComplete, NodeAddress[] listed) = await SearchAsync(options, _ => throw new SocketException((int)error));

        Assert.That((isComplete, listed.Length), Is.EqualTo((isAnswer, 0)));
    }

    [TestCase(new[] { "10.0.0.1" }, new[] { "orders:7400" })]
    [TestCase(new[] { "10.0.0.1", "10.0.0.2" }, new[] { "10.0.0.1:7400", "10.0.0.2:7400" })]
    public async Task Addresses_of_a_name_should_be_listed_and_configured_ones_not(string[] found, string[] expected)
    {
        NodeOptions options = new() { Seeds = { new NodeAddress("orders", 7400), new NodeAddress("10.0.0.9", 7400) } };

        (bool isComplete, NodeAddress[] listed) = await SearchAsync(options, _ => [.. found.Select(IPAddress.Parse)]);

        Assert.That(isComplete);
        Assert.That(listed.Select(static one => one.ToString()), Is.EquivalentTo(expected));
    }

    [TestCase("seeds", null, true)]
    [TestCase("seeds", "# none yet", true)]
    [TestCase("seeds", "no address", false)]
    [TestCase("seeds", "orders:7400", false)]
    [TestCase("unmounted/seeds", null, false)]
    public async Task Seeds_file_should_have_answered_unless_it_or_a_name_in_it_fails(
        string name, string? text, bool isAnswer)
    {
        using TemporaryFolder folder = new();
        if (text is not null)
        {
            folder.Write(name, text, executable: false);
        }

        NodeOptions options = new() { SeedSources = { SeedSource.File(folder.Path(name)) } };

        (bool isComplete, _) = await SearchAsync(options, _ => throw new SocketException((int)SocketError.TryAgain));

        Assert.That(isComplete, Is.EqualTo(isAnswer));
    }

    private static async Task<(bool IsComplete, NodeAddress[] Listed)> SearchAsync(
        NodeOptions options, Func<string, IPAddress[]> lookUp)
    {
        options.TimeProvider = new FakeTimeProvider();
        HostResolver resolver = new(lookUp, options.TimeProvider);
        SeedFinder finder = new(options, resolver, NullLogger.Instance, static _ => false, static _ => { });
        Assert.That(finder.SumUp().IsComplete, Is.False, "nothing has answered yet");
        await Task.WhenAll(finder.SearchAgain(CancellationToken.None));
        return finder.SumUp();
    }
}
