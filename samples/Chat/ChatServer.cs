using Microsoft.AspNetCore.SignalR;
using NodeGroups;

namespace Chat;

/// <summary>One instance of the application.</summary>
internal static class ChatServer
{
    public static WebApplication Build(string[] args)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(args);

        // These two lines connect the hubs of all instances.
        builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
        builder.Services.AddSignalR().AddNodeGroups();

        builder.Services.AddSingleton<IUserIdProvider, NameFromQuery>();
        builder.Services.AddHostedService<InstanceWatcher>();

        WebApplication app = builder.Build();
        app.MapHub<ChatHub>("/chat");
        return app;
    }
}
