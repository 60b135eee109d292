using System.CommandLine;

namespace NodeGroups.Campaign;

/// <summary>The commands of this program.</summary>
internal static class CampaignCommands
{
    private const string Description =
        "Runs whole nodes with an application in virtual time, and checks what the manual promises.";

    public static RootCommand Root { get; } = new(Description)
    {
        FaultsCommand.Create("everything", "Crosses every capability with every fault and operation.", Selection.Everything),
        FaultsCommand.Create("faults", "Runs services, schedules, callbacks, calls and messages under faults.", Selections.Faults),
        FaultsCommand.Create("values", "Writes shared values under random faults.", ValueScenario.RunAsync),
        FaultsCommand.Create("owners", "Shares the work on keys under random faults.", OwnerScenario.RunAsync),
        FaultsCommand.Create("hubs", "Sends through a channel and a hub under random faults.", HubScenario.RunAsync),
        FaultsCommand.Create("caches", "Invalidates both kinds of cache under random faults.", Selections.Caches),
        FaultsCommand.Create("sessions", "Uses the distributed cache under random faults.", SessionScenario.RunAsync),
        FaultsCommand.Create("deployments", "Deploys and scales a web application.", Selections.Deployments),
        SickCommand.Create(),
        FlowCommand.Create(),
        ScaleCommand.Create(),
        YearCommand.Create(),
        LossCommand.Create(),
        SpeedCommand.Create(),
    };
}
