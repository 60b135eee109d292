using System.CommandLine;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Carriers;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Brokers;

/// <summary>Compares messages between processes with those through Redis, NATS and a bare stream, all over TLS.</summary>
internal static class BrokersCommand
{
    private static readonly Option<int> s_processes =
        Declare.Number("--processes", "The number of processes, without a broker.", 3, 3, 32);

    private static readonly Option<int> s_rounds = Declare.Number("--rounds", "The rounds for each system.", 3, 1, 100);
    private static readonly Option<double> s_seconds = Declare.Positive("--seconds", "The time of each load.", 4, 60);

    private static readonly Option<string> s_redis =
        Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");

    private static readonly Option<string> s_nats =
        Declare.Text("--nats", "The path of nats-server, if it is not on the PATH.");

    public static Command Create()
    {
        Command command = new("brokers", "Measures messages between processes, beside Redis, NATS and a bare TLS stream.")
        {
            s_processes, s_rounds, s_seconds, s_redis, s_nats,
        };
        command.SetInterruptibleAction(static (arguments, token) => RunAsync(arguments, token).GetAwaiter().GetResult());
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using LoopbackCertificate certificate = new();
        await using BrokerServer redis = await BrokerServer.StartRedisAsync(arguments.GetValue(s_redis), certificate);
        await using BrokerServer nats = await BrokerServer.StartNatsAsync(arguments.GetValue(s_nats), certificate);
        Contender[] contenders =
        [
            new("NodeGroups", new(CarrierKind.Auto, ClusterSecurity.CreateKey()), Server: null),
            new("Redis", new(CarrierKind.Redis, certificate.CertificateFile, redis.Address), redis),
            new("NATS", new(CarrierKind.Nats, certificate.CertificateFile, nats.Address), nats),
            new("Floor", new(CarrierKind.Stream, certificate.CertificateFile) { KeyFile = certificate.KeyFile }, Server: null),
        ];
        Console.WriteLine($"Redis {redis.Version}, NATS {nats.Version}. The floor is a bare TLS stream to each receiver.");
        TimeSpan time = TimeSpan.FromSeconds(arguments.GetValue(s_seconds));
        for (int round = 1; round <= arguments.GetValue(s_rounds); round++)
        {
            foreach (Contender contender in contenders)
            {
                List<Figure> figures = await Party.RunInProcessesAsync(
                    arguments.GetValue(s_processes),
                    contender.Setup,
                    network: null,
                    party => new BrokerRound(party, contender.Server, time).MeasureAsync(),
                    cancellationToken);
                contender.Figures.AddRange(figures);
                Console.WriteLine($"round {round}, {contender.Name}: "
                    + string.Join("  ", figures.Select(static one => one.Value.ToString(one.Format, provider: null))));
            }
        }

        Print(contenders);
        return 0;
    }

    private static void Print(Contender[] contenders)
    {
        Console.WriteLine();
        PrintRow("median of the rounds", static contender => contender.Name);
        foreach ((string name, _, string format) in contenders[0].Figures.DistinctBy(static figure => figure.Name))
        {
            PrintRow(name, contender => contender.MedianOf(name).ToString(format, provider: null));
        }

        void PrintRow(string name, Func<Contender, string> cell) =>
            Console.WriteLine($"{name,-62}{string.Concat(contenders.Select(one => $"{cell(one),12}"))}");
    }

    private sealed record Contender(string Name, ParticipantSetup Setup, BrokerServer? Server)
    {
        public List<Figure> Figures { get; } = [];

        public double MedianOf(string name) =>
            Figures.Where(figure => figure.Name == name).Select(static figure => figure.Value).Median();
    }
}
