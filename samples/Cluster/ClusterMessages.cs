using System.Text;
using System.Text.Json.Serialization;
using NodeGroups;

namespace Cluster;

/// <summary>
/// The message that the sample publishes: a number, and text that pads the message to the requested size.
/// </summary>
internal sealed record RunRumor(
    [property: JsonPropertyName("n")] int Number, [property: JsonPropertyName("t")] string Text)
{
    private static readonly int Frame = Encoding.UTF8.GetByteCount("""{"n":,"t":""}""");

    /// <summary>Creates a rumor whose JSON has this size, or the smallest possible one.</summary>
    public static RunRumor Create(int number, int payload)
    {
        int digits = number.ToString(System.Globalization.CultureInfo.InvariantCulture).Length;
        return new RunRumor(number, new string('x', Math.Max(0, payload - Frame - digits)));
    }
}

/// <summary>The request of the group call.</summary>
internal sealed record Greeting(string Text);

/// <summary>The messages and methods of the nodes.</summary>
internal static class ClusterMessages
{
    /// <summary>The group whose rumors spread by the strategy under test.</summary>
    public static readonly GroupName GossipGroup = new("gossip");

    /// <summary>The group whose rumors go directly to every member, for comparison.</summary>
    public static readonly GroupName BroadcastGroup = new("broadcast");

    /// <summary>The group whose rumors always follow a tree, also where the default strategy broadcasts.</summary>
    public static readonly GroupName TreeGroup = new("tree");

    public static readonly Topic<RunRumor> Rumors =
        Topic.Create("cluster.rumors", () => ClusterJson.Default.RunRumor);

    public static readonly RpcMethod<Greeting, Greeting> Greet =
        RpcMethod.Create("cluster.greet", () => ClusterJson.Default.Greeting, () => ClusterJson.Default.Greeting);
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(RunRumor))]
[JsonSerializable(typeof(Greeting))]
internal sealed partial class ClusterJson : JsonSerializerContext;
