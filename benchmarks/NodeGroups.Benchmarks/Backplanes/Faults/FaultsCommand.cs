using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Checks that clients get every message, once and in order, while servers restart or are cut off.</summary>
internal static class FaultsCommand
{
    /// <summary>How long the load runs before and after a fault.</summary>
    private static readonly TimeSpan s_calm = TimeSpan.FromSeconds(0.5);

    public static Command Create()
    {
        Option<int> restarts = Declare.Number("--restarts", "How many servers to restart in turn.", Farm.Size, 0, 1000);

        // A longer cut would fill the queue of 8 MiB, from which a channel may drop messages.
        Option<int?> cut = Declare.OptionalNumber(
            "--cut", "The seconds for which to cut a server off. That needs Linux, root and iproute2.", 1, 45);
        Command command = new("faults", "Restarts servers under load, and fails if a client misses a message.")
        {
            restarts, cut,
        };
        command.SetInterruptibleAction((arguments, cancellationToken) =>
            Run(arguments.GetValue(restarts), arguments.GetValue(cut), cancellationToken));
        return command;
    }

    private static int Run(int restarts, int? cutSeconds, CancellationToken cancellationToken)
    {
        if (OperatingSystem.IsWindows() || (restarts, cutSeconds) is (0, null))
        {
            throw new UsageException("This command needs Linux or macOS, and at least one restart or --cut.");
        }

        using HostNetwork? network = cutSeconds is null ? null : HostNetwork.Create(Farm.Size + 1);
        using Farm farm = new(redis: null, network, cancellationToken);
        bool holds = true;
        for (int i = 0; i < restarts; i++)
        {
            holds &= Restart(farm, i % Farm.Size, cancellationToken);
        }

        if (cutSeconds is { } seconds)
        {
            holds &= Cut(farm, network!, seconds, cancellationToken);
        }

        Console.WriteLine(holds ? "Every message arrived, once and in order." : "FAILED: see the counts above.");
        return holds ? 0 : 1;
    }

    private static bool Restart(Farm farm, int place, CancellationToken cancellationToken)
    {
        using SteadyLoad throughout = new(farm.Servers, [.. farm.Clients.Where((_, i) => i != place)]);
        throughout.TryCatchUp(cancellationToken);
        Waiting.For(s_calm, cancellationToken);
        long start = Stopwatch.GetTimestamp();
        farm.Servers[place].Terminate();
        Console.WriteLine($"server {place} ended {Stopwatch.GetElapsedTime(start).TotalSeconds:N2} s after SIGTERM");
        using ServerProcess old = farm.Replace(place);
        using SteadyLoad afterJoin = new(farm.Servers, farm.Clients);
        afterJoin.TryCatchUp(cancellationToken);
        Waiting.For(s_calm, cancellationToken);
        return throughout.Check("from the old servers to the clients that stayed", cancellationToken)
            & afterJoin.Check("from the new client's join on, to all clients", cancellationToken);
    }

    private static bool Cut(Farm farm, HostNetwork network, int seconds, CancellationToken cancellationToken)
    {
        using SteadyLoad load = new(farm.Servers, farm.Clients);
        load.TryCatchUp(cancellationToken);
        network.Cut(Enumerable.Range(1, Farm.Size - 1).Select(static other => (0, other)));
        Waiting.For(TimeSpan.FromSeconds(seconds), cancellationToken);
        long start = Stopwatch.GetTimestamp();
        network.Open();
        bool hasCaughtUp = load.TryCatchUp(cancellationToken);
        Console.WriteLine($"server 0 was cut off for {seconds} s; the clients " + (hasCaughtUp
            ? $"caught up {Stopwatch.GetElapsedTime(start).TotalSeconds:N2} s later"
            : "did not catch up"));
        Waiting.For(s_calm, cancellationToken);
        return load.Check("from all servers to all clients", cancellationToken) && hasCaughtUp;
    }
}
