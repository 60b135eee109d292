using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.SignalR.Tests;

/// <summary>Calls with nulls and cancelled tokens, which work both on a single server and with Redis.</summary>
internal sealed class OddCallTests
{
    private static readonly CancellationToken s_cancelled = new(canceled: true);

    private static readonly Dictionary<string, Func<HubLifetimeManager<ChatHub>, Task>> s_calls = new()
    {
        ["all except null"] = static hub => hub.SendAllExceptAsync("Say", [], [null!]),
        ["group except null"] = static hub => hub.SendGroupExceptAsync("red", "Say", [], [null!]),
        ["empty group except no list"] = static hub => hub.SendGroupExceptAsync("blue", "Say", [], null!),
        ["connections with null"] = static hub => hub.SendConnectionsAsync([null!, "ann"], "Say", []),
        ["users with null"] = static hub => hub.SendUsersAsync(["ann", null!], "Say", []),
        ["null user"] = static hub => hub.SendUserAsync(null!, "Say", []),
        ["cancelled removal"] = static hub => hub.RemoveFromGroupAsync("ann", "red", s_cancelled),
        ["cancelled join"] = static hub => hub.AddToGroupAsync("bob", "red", s_cancelled),
        ["cancelled removal of none"] = static hub => hub.RemoveFromGroupAsync("gone", "red", s_cancelled),
        ["cancelled send to an empty group"] = static hub => hub.SendGroupAsync("blue", "Say", [], s_cancelled),
        ["cancelled send to none"] = static hub => hub.SendConnectionAsync("gone", "Say", [], s_cancelled),
    };

    private static IEnumerable<string> Calls => s_calls.Keys;

    [Test]
    public async Task Odd_call_should_have_the_effect_that_it_has_on_a_single_server(
        [ValueSource(nameof(Calls))] string call)
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        DefaultHubLifetimeManager<ChatHub> single = new(NullLogger<DefaultHubLifetimeManager<ChatHub>>.Instance);

        List<string> expected = await RunAsync(call, home: single, caller: single);

        Assert.That(await RunAsync(call, home: farm[0].Manager, caller: farm[0].Manager), Is.EqualTo(expected));
        Assert.That(await RunAsync(call, home: farm[0].Manager, caller: farm[1].Manager), Is.EqualTo(expected));
    }

    /// <returns>What the clients have got from the call, and from a later send to the group.</returns>
    private static async Task<List<string>> RunAsync(
        string call, HubLifetimeManager<ChatHub> home, HubLifetimeManager<ChatHub> caller)
    {
        StandIn[] clients = [new("ann") { UserIdentifier = "ann" }, new("bob") { UserIdentifier = "bob" }];
        await Task.WhenAll(clients.Select(home.OnConnectedAsync));
        await home.AddToGroupAsync("ann", "red");

        await s_calls[call](caller);
        await caller.SendGroupAsync("red", "Red", []);
        await caller.SendAllAsync("End", []);

        List<string> received = [];
        foreach (StandIn client in clients)
        {
            while (await client.Written.ReadAsync() is var json && !json.Contains("End", StringComparison.Ordinal))
            {
                received.Add($"{client.ConnectionId}: {json}");
            }

            await home.OnDisconnectedAsync(client);
        }

        return received;
    }
}
