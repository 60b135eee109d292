using System.CommandLine;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Caches;

/// <summary>Declares the command <c>caches</c>.</summary>
internal static class CachesCommand
{
    private const string Description = """
        Measures how soon the removal of an entry has reached the caches of all other instances, in this process and
        over TCP on loopback. It starts a Redis server on a free port, and measures FusionCache's backplane for Redis
        in turns with the nodes. Then it counts the keys that stay stale when reads and changes race.
        """;

    public static Command Create()
    {
        Option<int> nodes = Declare.Number("--nodes", "The number of instances.", 3, 2, 200);
        Option<int> removals = Declare.Number("--removals", "The removals that are measured.", 4000, 10, 1_000_000);
        Option<int> keys = Declare.Number("--keys", "The keys that race, for each kind of change.", 2000, 1, 1_000_000);
        Option<string> redis = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
        Option<bool> alone = Declare.Flag("--without-redis", "Measures only the nodes.");
        Command command = new("caches", Description) { nodes, removals, keys, redis, alone };
        command.SetAction(async arguments =>
        {
            await using BrokerServer? server =
                arguments.GetValue(alone) ? null : await BrokerServer.StartRedisAsync(arguments.GetValue(redis));
            await RemovalTime.RunAsync(arguments.GetValue(nodes), arguments.GetValue(removals), server);
            if (server is not null)
            {
                await StaleKeys.RunAsync(arguments.GetValue(nodes), arguments.GetValue(keys), server);
            }
        });
        return command;
    }
}
