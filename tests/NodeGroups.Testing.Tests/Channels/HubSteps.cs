using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>The steps that the scenarios of a hub take.</summary>
internal static class HubSteps
{
    /// <summary>Starts a host that uses the hub without mapping it.</summary>
    public static async Task<TestHost> StartWorkerAsync(this TestCluster cluster, string name)
    {
        TestHost worker = await cluster.StartAsync(name, static host => host.Services.AddSignalR().AddNodeGroups());
        worker.Hub();
        await cluster.DelayAsync(Seconds(1));
        return worker;
    }

    /// <summary>Starts a host that creates the hub's handler, as <c>MapHub</c> does.</summary>
    public static async Task<TestHost> StartServerAsync(this TestCluster cluster, string name)
    {
        TestHost server = await cluster.StartAsync(name, static host => host.Services.AddSignalR().AddNodeGroups());
        server.Get<HubConnectionHandler<Hub>>();
        await cluster.DelayAsync(Seconds(1));
        return server;
    }

    public static HubLifetimeManager<Hub> Hub(this TestHost host) => host.Get<HubLifetimeManager<Hub>>();

    /// <summary>Connects a client whose connection, user and group all have the same name.</summary>
    public static async Task<PacedClient> ConnectAsync(this TestCluster cluster, TestHost host, string name)
    {
        PacedClient client = new(cluster, name) { UserIdentifier = name };
        await host.Hub().OnConnectedAsync(client);
        await host.Hub().AddToGroupAsync(name, name);
        return client;
    }

    public static object[] Kilobytes(int count) => [new string('x', count * 1000)];

    /// <summary>Awaits sends one after the other, with a pause after each.</summary>
    /// <returns>The time that the sends themselves have taken.</returns>
    public static async Task<TimeSpan> RepeatAsync(
        this TestCluster cluster, int count, Func<Task> send, TimeSpan pause = default)
    {
        TimeSpan waited = TimeSpan.Zero;
        for (int i = 0; i < count; i++)
        {
            waited += await cluster.MeasureAsync(send);
            await cluster.DelayAsync(pause);
        }

        return waited;
    }
}
