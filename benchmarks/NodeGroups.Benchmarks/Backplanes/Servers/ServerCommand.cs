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
        Command command = new("server", "Runs one server.") { host, seed, redis, alone };
        command.Hidden = true;
        command.SetAction(arguments =>
        {
            Run(arguments.GetRequiredValue(host), signalR =>
            {
                if (arguments.GetValue(redis) is { } address)
                {
                    signalR.AddStackExchangeRedis(address);
                }
                else if (!arguments.GetValue(alone))
                {
                    AddNode(signalR, arguments.GetRequiredValue(host), arguments.GetValue(seed));
                }
            });
        });
        return command;
    }

    private static void AddNode(ISignalRServerBuilder signalR, string host, string? seed)
    {
        signalR.AddNodeGroups().Services.AddNodeGroups(options =>
        {
            options.Listen = ReadAddress("NodeGroups__Listen") ?? new NodeAddress(host, 0);
            options.Advertise = ReadAddress("NodeGroups__Advertise");
            options.Security = ClusterSecurity.InsecurePlainText();
            if (seed is not null)
            {
                options.Seeds.Add(NodeAddress.Parse(seed));
            }
        });
    }

    private static NodeAddress? ReadAddress(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { } address ? NodeAddress.Parse(address) : null;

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
