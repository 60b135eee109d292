using System.CommandLine;
using NodeGroups.Harness;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Shows that a network that loses frames makes no running member fail.</summary>
internal static class LossCommand
{
    public static Command Create()
    {
        Option<int> hosts = Declare.Number("--hosts", "The number of hosts.", 5, 2, 100);
        Option<double> hours = Declare.Positive("--node-hours", "The sum of all hosts' virtual hours.", 1000, 100_000);
        Option<double> loss = Declare.Number("--loss", "The share of lost frames.", 0.05, 0, 0.99);
        Option<int> seed = Declare.Number("--seed", "The random seed.", 1);
        Command command = new("loss", "Runs a light application on a network that loses frames.")
        {
            hosts, hours, loss, seed,
        };
        command.SetAction(arguments =>
        {
            LightScenario scenario = new(
                arguments.GetValue(hosts),
                TimeSpan.FromHours(arguments.GetValue(hours) / arguments.GetValue(hosts)),
                arguments.GetValue(loss));
            TestCluster.RunAsync(arguments.GetValue(seed), scenario, LightScenario.RunAsync).GetAwaiter().GetResult();
            Console.WriteLine(
                $"{arguments.GetValue(hours)} node-hours at {scenario.Loss:0.#%} loss: "
                + "every message arrived, and no member was declared dead");
        });
        return command;
    }
}
