using System.CommandLine;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>The web server that the other commands start, with either backplane.</summary>
internal static class ServerCommand
{
    public static Command Create()
    {
        Option<string> host = Declare.Text("--host", "The IP address to listen at.", isRequired: true);
        Option<string> seed = Declare.Text("--seed", "The address of a node to join.");
        Option<string> redis = Declare.Text("--redis", "The address of Redis, to use it as the backplane.");
        Option<bool> alone = Declare.Flag("--alone", "Use no backplane.");
        Option<int> roundTrip = Declare.Number("--round-trip", "The round trip to Redis or other nodes, in ms.", 0);
        Command command = new("server", "Runs one server.") { host, seed, redis, alone, roundTrip };
        command.Hidden = true;
        command.SetAction(arguments =>
        {
            TimeSpan distance = TimeSpan.FromMilliseconds(arguments.GetValue(roundTrip));
            using DistantLink? link = distance > TimeSpan.Zero ? new DistantLink(distance) : null;
            Run(arguments.GetRequiredValue(host), signalR =>
            {
                if (arguments.GetValue(redis) is { } address)
                {
                    AddRedis(signalR, address, link);
                }
                else if (!arguments.GetValue(alone))
                {
                    AddNode(signalR, arguments.GetRequiredValue(host), arguments.GetValue(seed), link);
                }
            });
        });
        return command;
    }

    private static void AddRedis(ISignalRServerBuilder signalR, string address, DistantLink? link)
    {
        link?.LeadTo(NodeAddress.Parse(address));
        signalR.AddStackExchangeRedis(link?.Address.ToString() ?? address);
    }

    private static void AddNode(ISignalRServerBuilder signalR, string host, string? seed, DistantLink? link)
    {
        // The link must know its target before the node starts. Its own port is free on another loopback address.
        NodeAddress listen = link is null ? new(host, 0) : new("127.0.0.2", link.Address.Port);
        link?.LeadTo(listen);
        signalR.AddNodeGroups().Services.AddNodeGroups(options =>
        {
            options.Listen = listen;
            options.Advertise = link?.Address;
            if (seed is not null)
            {
                options.Seeds.Add(NodeAddress.Parse(seed));
            }
        });
    }

    private static void Run(string host, Action<ISignalRServerBuilder> addBackplane)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning)
            .AddSimpleConsole(static options => options.SingleLine = true)
            .AddConsole(static options => options.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddHostedService<LoadService>();
        addBackplane(builder.Services.AddSignalR());

        WebApplication app = builder.Build();
        app.Urls.Add($"http://{host}:0");
        app.MapHub<LoadHub>(LoadHub.Path);
        app.Lifetime.ApplicationStarted.Register(
            () => Console.WriteLine($"{app.Urls.Single()} {app.Services.GetService<INode>()?.Address}"));
        app.Run();
    }
}
