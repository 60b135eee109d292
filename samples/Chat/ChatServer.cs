using Microsoft.AspNetCore.SignalR;
using NodeGroups;

namespace Chat;

/// <summary>One instance of the application.</summary>
internal static class ChatServer
{
    /// <summary>The first argument of the program when it is to be an instance.</summary>
    public const string Command = "instance";

    public static async Task RunAsync(string[] args)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(args);

        // These two lines connect the hubs of all instances.
        builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
        builder.Services.AddSignalR().AddNodeGroups();

        builder.Services.AddSingleton<IUserIdProvider, NameFromQuery>();
        builder.Services.AddHostedService<InstanceWatcher>();

        WebApplication app = builder.Build();
        app.MapHub<ChatHub>("/chat");
        await app.StartAsync();

        // The launcher reads the addresses. The input ends when the launcher does, even if that is killed.
        Console.WriteLine($"{app.Urls.First()} {app.Services.GetRequiredService<INode>().Address}");
        _ = Task.Run(() =>
        {
            Console.In.ReadToEnd();
            app.Lifetime.StopApplication();
        });

        await app.WaitForShutdownAsync();
        await app.DisposeAsync();
    }
}
