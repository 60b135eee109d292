using System.Text;
using NodeGroups.Processes;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Fuzzing;

/// <summary>Texts from people, files and peers: addresses, ids, tokens, strategies, keys and configurations.</summary>
internal static class TextDecoders
{
    private static readonly Func<byte[], int> s_unbounded = static _ => int.MaxValue;
    private static readonly NodeId s_id = new(3, 4);
    private static readonly string s_key = ClusterKey.Create();

    public static IReadOnlyList<Decoder> All { get; } =
    [
        Of(
            "address",
            static text => NodeAddress.TryParse(text, null, out _),
            ["10.0.0.5:7400", "[::1]:7400", "[fe80::1:2%eth0]:1", "[::ffff:10.0.0.5]:80", "node-1.example:7400"]),
        Of("node-id", static text => NodeId.TryParse(text, null, out _), [s_id.ToString()]),
        Of("schedule-id", static text => ScheduleId.TryParse(text, null, out _), [new ScheduleId(s_id, 7).ToString()]),
        Of(
            "callback-token",
            static text => !CallbackToken.Parse(text).Owner.IsNone,
            [new CallbackToken(s_id, NodeAddress.Loopback(7400), "0123456789abcdef0123456789abcdef").ToText()],
            typeof(ArgumentException)),
        Of("fan-out", static text => Fanout.TryParse(text, out _), ["3", "log", "log+2", "0.999999"]),
        new("strategy", [.. GossipStrategies.Names.Concat(Strategies()).Select(Encoding.UTF8.GetBytes)], OpenStrategy),
        Of(
            "cluster-key",
            static text => ClusterKey.ParseAll(text).Count > 0,
            [s_key, $"{s_key},{ClusterKey.Create()}"],
            typeof(FormatException)) with
        {
            Factor = s_unbounded,
        },
        new("key-file", [.. KeyFiles()], ReadKeyFile)
        {
            Factor = s_unbounded,
            Handled = [typeof(FormatException), typeof(InvalidDataException)],
        },
        Of("host-configuration", ReadConfiguration, [.. Configurations()], typeof(HostStartException)) with
        {
            Factor = s_unbounded,
        },
    ];

    /// <summary>Creates the decoder of a text in UTF-8.</summary>
    public static Decoder Of(string name, Func<string, bool> read, string[] samples, params Type[] handled) =>
        new(name, [.. samples.Select(Encoding.UTF8.GetBytes)], bytes => read(Utf8Text.Read(bytes)))
        {
            Handled = handled,
        };

    private static IEnumerable<string> Strategies()
    {
        TimeSpan time = TimeSpan.FromMilliseconds(1.5);
        yield return GossipStrategies.Push(Fanout.Log(2)).ToString();
        yield return GossipStrategies.Tree(new TreeOptions
        {
            Arity = Fanout.Constant(3),
            AnnouncementRings = 2,
            MinimumRequestDelay = time,
        }).ToString();
        yield return GossipStrategies.Plumtree(new PlumtreeOptions { Rings = 2, MaximumGraftDelay = time }).ToString();
    }

    /// <summary>Reads a strategy as groups have it: a name and parameters.</summary>
    private static Func<bool> OpenStrategy(byte[] bytes)
    {
        string[] parts = Utf8Text.Read(bytes).TrimEnd(')').Split('(', 2);
        return () => GossipStrategies.FromText(parts[0], parts is [_, var parameters] ? parameters : "")
            ?.Create() is not null;
    }

    private static IEnumerable<byte[]> KeyFiles()
    {
        string text = $"# the new key\n{s_key}\n\n{ClusterKey.Create()}\n";
        yield return Encoding.UTF8.GetBytes(text);
        yield return [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(text)];
    }

    private static bool ReadKeyFile(byte[] bytes) =>
        ClusterKey.ParseFile("keys", TextFile.Decode("keys", bytes)).Count > 0;

    private static IEnumerable<string> Configurations()
    {
        yield return """{"port":7400,"seeds":["10.0.0.5:7400"],"groups":["orders"]}""";
        yield return """
            {
              // everything
              "ip": "0.0.0.0", "port": "7400", "advertise": "node-1.example:7400", "name": "n1", "cluster": "c",
              "keyFile": "/run/key", "seeds": ["10.0.0.5:7400", "[::1]:1"], "startAction": "a", "startArgument": "b",
              "groups": ["orders", { "name": "g", "strategy": "push", "fanout": "log+2" }],
              "joinTimeoutSeconds": 5, "allowRemoteStop": true, "stdin": "watch",
            }
            """;
    }

    /// <summary>Reads the configuration of a host. Other texts would be the names of files.</summary>
    private static bool ReadConfiguration(string text) =>
        text.StartsWith('{') && HostArguments.Read(["--config", text]) is not null;
}
