using System.CommandLine;
using System.Text.Json;

namespace NodeGroups.Benchmarks.Carriers;

/// <summary>The other end of a <see cref="ParticipantProcess"/>. It answers each line of its input with one line of
/// JSON, and ends with that input.</summary>
internal static class ParticipantCommand
{
    public const string Name = "participant";

    public static Command Create()
    {
        Command command = new(Name, "Runs a participant for another command.") { Hidden = true };
        command.SetAction(static _ => Run());
        return command;
    }

    /// <summary>Reads on the main thread, which leaves the pool to what is measured.</summary>
    private static int Run()
    {
        ParticipantSetup setup = JsonSerializer.Deserialize<ParticipantSetup>(Console.ReadLine()!)!;
        (Participant participant, string? address) = StartAsync(setup).GetAwaiter().GetResult();
        Console.WriteLine(JsonSerializer.Serialize(address));
        while (Console.ReadLine() is { } line)
        {
            Task<object> answer = FollowAsync(participant, JsonSerializer.Deserialize<Order>(line)!);
            Console.WriteLine(JsonSerializer.Serialize(answer.GetAwaiter().GetResult()));
        }

        return 0;
    }

    private static async Task<(Participant Participant, string? Address)> StartAsync(ParticipantSetup setup)
    {
        if (setup.Carrier is CarrierKind.Redis or CarrierKind.Nats)
        {
            ICarrier client = setup.Carrier == CarrierKind.Redis
                ? new RedisCarrier(setup.Contact!, setup.Credential)
                : NatsCarrier.For(setup.Contact!, setup.Credential);
            return (new Participant(client, node: null, TimeProvider.System), setup.Contact);
        }

        if (setup.Carrier == CarrierKind.Stream)
        {
            StreamCarrier stream = StreamCarrier.For(setup);
            return (new Participant(stream, node: null, TimeProvider.System), stream.Address);
        }

        NodeOptions options = new()
        {
            Listen = new NodeAddress(setup.Host, 0),
            Zone = setup.Zone,
            Security = ClusterSecurity.FromKey(setup.Credential),
        };
        if (setup.Contact is not null)
        {
            options.Seeds.Add(NodeAddress.Parse(setup.Contact));
        }

        INode node = await Node.StartAsync(options);
        return (Participant.OnNode(node, setup.Carrier, TimeProvider.System), node.Address.ToString());
    }

    private static async Task<object> FollowAsync(Participant participant, Order order)
    {
        switch (order)
        {
            case { Open: { } participants }:
                await participant.OpenAsync(participants, order.IsSender);
                return true;
            case { Send: { } series }:
                return await participant.SendAsync(series);
            case { Receive: { } total }:
                return await participant.ReceiveAsync(total);
            default:
                return await participant.GetUsageAsync();
        }
    }
}

/// <param name="Carrier">The system.</param>
/// <param name="Credential">The cluster key, or the file of the broker's certificate.</param>
/// <param name="Contact">The address of the broker or of the seed node; null for the first node.</param>
/// <param name="Host">The IP address of a node.</param>
internal sealed record ParticipantSetup(
    CarrierKind Carrier, string Credential, string? Contact = null, string Host = "127.0.0.1")
{
    /// <summary>Gets a value indicating whether nodes on the hosts of a network have their site as their zone.</summary>
    public bool HasZones { get; init; }

    public string? Zone { get; init; }

    /// <summary>Gets the file with the key of the certificate, for a sender that is a TLS server.</summary>
    public string? KeyFile { get; init; }
}

/// <summary>A call of an <see cref="IParticipant"/> in another process. An empty one requests its usage.</summary>
internal sealed record Order(int? Open = null, bool IsSender = false, Series? Send = null, long? Receive = null);
