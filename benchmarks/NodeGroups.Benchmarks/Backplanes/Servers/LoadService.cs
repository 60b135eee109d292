using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Carries out the orders that a <see cref="ServerProcess"/> writes to the standard input. It sends until
/// the host stops it, as an application's service does.</summary>
internal sealed class LoadService(IHubContext<LoadHub> hub, IHostApplicationLifetime lifetime) : IHostedService
{
    private readonly ConcurrentDictionary<int, LoadSender> _loads = [];

    public Task StartAsync(CancellationToken cancellationToken)
    {
        new Thread(ReadOrders) { IsBackground = true }.Start();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.WhenAll(_loads.Keys.Select(StopLoadAsync));

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private void ReadOrders()
    {
        while (Console.ReadLine() is { } line)
        {
            switch (line.Split(' '))
            {
                case ["start", var load, var senders, .. var connections]:
                    IClientProxy group = hub.Clients.Group(LoadHub.Group);
                    _loads[Number(load)] = new LoadSender(
                        Number(load),
                        Number(senders),
                        connections is [] ? [group] : [hub.Clients.All, group, hub.Clients.Clients(connections)]);
                    break;
                case ["allow", var load, var messages]:
                    lock (_loads)
                    {
                        _loads.GetValueOrDefault(Number(load))?.Allow(Number(messages));
                    }

                    break;
                case ["stop", var load]:
                    StopLoadAsync(Number(load)).GetAwaiter().GetResult();
                    break;
                case ["heap"]:
                    Console.WriteLine(GC.GetTotalMemory(forceFullCollection: true));
                    break;
                case ["processor"]:
                    Console.WriteLine(Environment.CpuUsage.TotalTime.Ticks);
                    break;
                default:
                    throw new InvalidDataException($"The order '{line}' is unknown.");
            }
        }

        lifetime.StopApplication();
    }

    private async Task StopLoadAsync(int load)
    {
        LoadSender? sender;

        // After this, no order reaches the sender, so it can be disposed.
        lock (_loads)
        {
            _loads.TryRemove(load, out sender);
        }

        using (sender)
        {
            if (sender is not null)
            {
                Console.WriteLine(await sender.StopAsync());
            }
        }
    }
}
