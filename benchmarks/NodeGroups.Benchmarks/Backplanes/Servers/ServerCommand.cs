using System.CommandLine;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Experiments;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>The web server that the other commands start, with either backplane.</summary>
internal static class ServerCommand
{
    public static Command Create()
    {
        Option<string> host = Declare.Text("--host", "The IP address to listen at.", isRequired: true);
        Option<string> seed = Declare.Text("--seed", "The address of a node to join.");
        Option<string> redis = Declare.Text("--redis", "The address of Redis, to use it as the backplane.");
        Command command = new("server", "Runs one server.") { host, seed, redis };
        command.Hidden = true;
        command.SetAction(arguments =>
            Run(arguments.GetRequiredValue(host), arguments.GetValue(seed), arguments.GetValue(redis)));
        return command;
    }

    private static void Run(string host, string? seed, string? redis)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning)
            .AddSimpleConsole(static options => options.SingleLine = true)
            .AddConsole(static options => options.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddHostedService<LoadService>();
        ISignalRServerBuilder signalR = builder.Services.AddSignalR();
        if (redis is not null)
        {
            signalR.AddStackExchangeRedis(redis);
        }
        else
        {
            signalR.AddNodeGroups().Services.AddNodeGroups(options =>
            {
                options.Listen = NodeAddress.Parse($"{host}:0");
                if (seed is not null)
                {
                    options.Seeds.Add(NodeAddress.Parse(seed));
                }
            });
        }

        WebApplication app = builder.Build();
        app.Urls.Add($"http://{host}:0");
        app.MapHub<LoadHub>(LoadHub.Path);
        app.MapHub<BusyHub>(BusyHub.Path);
        app.Lifetime.ApplicationStarted.Register(
            () => Console.WriteLine($"{app.Urls.Single()} {app.Services.GetService<INode>()?.Address}"));
        app.Run();
    }
}
