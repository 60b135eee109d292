using System.CommandLine;
using System.CommandLine.Help;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Brokers;
using NodeGroups.Benchmarks.Caches;
using NodeGroups.Benchmarks.Carriers;
using NodeGroups.Benchmarks.Day;
using NodeGroups.Benchmarks.FanOut;
using NodeGroups.Benchmarks.Growth;
using NodeGroups.Benchmarks.Links;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Benchmarks.Routing;
using NodeGroups.Benchmarks.Sessions;
using NodeGroups.Benchmarks.Values;

namespace NodeGroups.Benchmarks;

/// <summary>The commands of this program. BenchmarkDotNet reads every other command line.</summary>
internal static class BenchmarkCommands
{
    public const string LibraryHelp = "--help-benchmarkdotnet";

    private const string Description = $"""
        Measures NodeGroups beside other systems. 'COMMAND --help' describes one of the commands.
        Any other arguments go to BenchmarkDotNet: '--list flat' names its cases, '--filter' selects them, and '{LibraryHelp}' lists its options.
        """;

    public static Command Root { get; } = new("NodeGroups.Benchmarks", Description)
    {
        new HelpOption(),
        DayCommand.Create(),
        ShopServer.Create(),
        ShopProxy.Create(),
        LinksCommand.Create(),
        NarrowingCommand.Create(),
        BrokersCommand.Create(),
        SessionsCommand.Create(),
        SessionServer.Create(),
        LimitsCommand.Create(),
        LimitServer.Create(),
        RoutingCommand.Create(),
        RoutingServer.Create(),
        EvictionCommand.Create(),
        PeerCommand.Create(),
        SizesCommand.Create(),
        SubscriptionsCommand.Create(),
        ValuesCommand.Create(),
        CachesCommand.Create(),
        HubsCommand.Create(),
        ClientsCommand.Create(),
        FootprintCommand.Create(),
        FaultsCommand.Create(),
        ServerCommand.Create(),
        ParticipantCommand.Create(),
    };
}
