using System.CommandLine;
using NodeGroups.Benchmarks.Links;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Compares the backplanes with one client on each server, where the backplane does most of the
/// work.</summary>
internal static class HubsCommand
{
    public static Command Create()
    {
        Option<string> program = Declare.Text("--redis", "The path of redis-server, if it is not on the PATH.");
        Option<int> rounds = Declare.Number("--rounds", "The number of rounds for each backplane.", 3, 1, 100);
        Option<double> seconds = Declare.Positive("--seconds", "How long to send for a rate.", 1.5, 60);
        Option<int> messages = Declare.Number("--messages", "The number of messages for a time.", 1000, 1, 100_000);
        Option<double> roundTrip = DelayedNetwork.CreateOption();
        Command command = new("hubs", "Measures three servers with a client each, beside the Redis backplane.")
        {
            program, rounds, seconds, messages, roundTrip,
        };
        command.SetInterruptibleAction((arguments, cancellationToken) =>
        {
            TimeSpan duration = TimeSpan.FromSeconds(arguments.GetValue(seconds));
            using DelayedNetwork delays = new(arguments.GetValue(roundTrip));
            SideBySide.Run(
                arguments.GetValue(program),
                arguments.GetValue(rounds),
                farm => new HubRound(farm, duration, arguments.GetValue(messages), cancellationToken).Run(),
                cancellationToken,
                delays);
            return 0;
        });
        return command;
    }
}
