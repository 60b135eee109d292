namespace NodeGroups.Trials;

/// <summary>Restarts three instances one after the other under an <see cref="OrderLoad"/>, and prints the time of each stop.</summary>
internal sealed class RollingRestarts(DeploymentPlatform platform, TextWriter output, Action<string> report, CancellationToken end)
{
    private static readonly int[] s_slots = [0, 1, 2];

    public async Task RunAsync(int count)
    {
        using LoadBalancer balancer = new();
        foreach (int slot in s_slots)
        {
            await StartAsync(slot, balancer);
        }

        ReconnectingClient[] clients = [.. s_slots.Select(slot => new ReconnectingClient(slot, balancer, report))];
        try
        {
            await Task.WhenAll(clients.Select(client => client.StartAsync(end)));
            OrderLoad load = new(balancer, clients, report, end);
            Task restarts = RestartAsync(count, balancer, load);
            await Task.WhenAll(restarts, load.RunAsync(until: restarts));
            output.WriteLine($"{load.Orders} orders were placed, and the clients received {clients.Sum(client => client.Received)} messages.");
        }
        finally
        {
            await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        }
    }

    private async Task RestartAsync(int count, LoadBalancer balancer, OrderLoad load)
    {
        // The first stop needs running handlers, too.
        await Task.Delay(TimeSpan.FromSeconds(1), end);
        foreach (int slot in Enumerable.Repeat(s_slots, count).SelectMany(slots => slots))
        {
            // A stop would take the stale copies and the connections with it that show a loss of the one before.
            await load.SettleAsync();
            balancer.Remove(platform[slot]);
            await StopAsync(platform[slot]);
            await StartAsync(slot, balancer);
        }
    }

    private async Task StartAsync(int slot, LoadBalancer balancer)
    {
        await platform.StartAsync(slot);
        balancer.Add(platform[slot]);
    }

    private async Task StopAsync(RecipeInstance instance)
    {
        DateTimeOffset signalled = DateTimeOffset.UtcNow;
        await instance.StopAsync(end);
        DateTimeOffset ended = instance.EndedAt!.Value;
        DateTimeOffset returned = new InstanceJournal(instance)["returned"].Select(entry => entry.At).Append(signalled).Max();
        output.WriteLine(
            $"{instance.Name} stopped in {(ended - signalled).TotalSeconds:0.0} s, "
            + $"{(ended - returned).TotalSeconds:0.0} s after its last request or handler had returned.");
    }
}
