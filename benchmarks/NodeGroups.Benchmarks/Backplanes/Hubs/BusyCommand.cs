using System.CommandLine;
using System.Diagnostics;
using Microsoft.AspNetCore.SignalR.Client;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Measures what the clients of healthy servers notice of a server whose thread pool is busy.</summary>
internal static class BusyCommand
{
    private static readonly TimeSpan s_inTime = TimeSpan.FromMilliseconds(250);

    public static Command Create()
    {
        Option<string> program = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
        Option<int> rounds = Declare.Number("--rounds", "The number of rounds for each backplane.", 3, 1, 100);
        Option<int> seconds = Declare.Number("--seconds", "How long to send.", 25, 1, 600);
        Command command = new("busy", "Measures two healthy servers and a busy one, beside the Redis backplane.")
        {
            program, rounds, seconds,
        };
        command.SetInterruptibleAction((arguments, cancellationToken) =>
        {
            SideBySide.Run(
                arguments.GetValue(program),
                arguments.GetValue(rounds),
                farm => MeasureAsync(farm, arguments.GetValue(seconds), cancellationToken).GetAwaiter().GetResult(),
                cancellationToken);
            return 0;
        });
        return command;
    }

    private static async Task<IReadOnlyList<Figure>> MeasureAsync(Farm farm, int seconds, CancellationToken token)
    {
        await using HubConnection ofSender = await ConnectAsync(farm.Servers[0], token);
        await using HubConnection ofHealthy = await ConnectAsync(farm.Servers[1], token);
        await using HubConnection ofBusy = await ConnectAsync(farm.Servers[2], token);
        int[] timely = [0, 0];
        ofSender.On<long, string>(BusyHub.Method, (due, _) => timely[0] += IsTimely(due) ? 1 : 0);
        ofHealthy.On<long, string>(BusyHub.Method, (due, _) => timely[1] += IsTimely(due) ? 1 : 0);

        await ofBusy.SendAsync(nameof(BusyHub.Block), seconds, token);
        await ofSender.InvokeAsync(nameof(BusyHub.Send), seconds, token);
        await Task.Delay(s_inTime, token);

        double onePercent = seconds * BusyHub.Rate / 100.0;
        return
        [
            new Figure("% in time, on the sender's server", timely[0] / onePercent, "N1"),
            new Figure("% in time, on the other healthy server", timely[1] / onePercent, "N1"),
        ];
    }

    /// <summary>The processes of one machine share the clock of <see cref="Stopwatch"/>.</summary>
    private static bool IsTimely(long due) => Stopwatch.GetElapsedTime(due) <= s_inTime;

    private static async Task<HubConnection> ConnectAsync(ServerProcess server, CancellationToken token)
    {
        HubConnection connection = new HubConnectionBuilder()
            .WithUrl(server.Url + BusyHub.Path, static options => options.Proxy = new System.Net.WebProxy())
            .Build();
        await connection.StartAsync(token);
        await connection.InvokeAsync(nameof(BusyHub.Join), token);
        return connection;
    }
}
