using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Campaign;

/// <summary>One process of the application. It serves requests from the moment it is ready until it stops.</summary>
internal sealed class ShopInstance(
    Shop shop, INode node, TimeProvider clock, ShopMessages messages, ShopChannel channel, ShopHub hub, ShopCache cache,
    ShopSessions sessions)
    : BackgroundService
{
    /// <summary>The time in which a message or a write must arrive without a fault, also at a slow instance.</summary>
    private static readonly TimeSpan s_arrival = TimeSpan.FromSeconds(10);

    private IGroup? _group;
    private ISharedValues<long>? _values;

    public INode Node => node;

    public ShopMessages Messages => messages;

    public ShopChannel Channel => channel;

    public ShopCache Cache => cache;

    public ShopHub Hub => hub;

    public bool HasValues => _values!.Entries.Count > 0;

    private DeliveryRule[] DeliveryRules => [messages.Rule, channel.Rule, hub.Rule];

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        _group = await shop.JoinAsync(node);
        _values = await _group.GetValuesAsync(ValueRule.Map, cancellationToken);
        await channel.OpenAsync(cancellationToken);
        await hub.ConnectClientAsync();
        shop.Referee.Cluster.Log($"{this} is ready at {node.Address}");
        shop.Ward.OnStarted(node);
        shop.Ready.Add(this);
        CheckArrival();
        await base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        shop.Ready.Remove(this);
        shop.Ward.OnStopping();
        CheckArrival();
        await base.StopAsync(cancellationToken);
        await ServeEachRequestAsync();
    }

    public void OnKilled()
    {
        shop.Ready.Remove(this);
        shop.Workers.Remove(this);
        shop.Values.OnKilled(node.Id);
        foreach (ShopInstance other in shop.Ready)
        {
            Array.ForEach(other.DeliveryRules, rule => rule.OnKilled(node.Id));

            // A hub has no way to tell of what a killed server had not sent yet.
            other.Hub.Rule.OnGap(sender => sender == node.Id);
        }
    }

    /// <summary>Checks all rules of this instance, when there has been no request for a while.</summary>
    public void CheckAtRest()
    {
        CheckArrival();
        cache.Check();
    }

    public override string ToString() => node.Name;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Task receiving = messages.ReceiveAsync(_group!, stoppingToken);
        await ServeEachRequestAsync();
        while (!receiving.IsCompleted)
        {
            await Task.Delay(shop.Referee.DrawPace(), clock, stoppingToken);
            await ServeAsync(shop.Referee.Choose(Enum.GetValues<Request>()));
        }

        await receiving;
    }

    private void CheckArrival()
    {
        Array.ForEach(DeliveryRules, rule => rule.Check(shop.Now - s_arrival));
        if (!shop.Ward.IsLate(node.Id) && !shop.Ward.IsCutOff(node.Id))
        {
            shop.Values.Check(node.Name, _values!, shop.Now - s_arrival, shop.Ward.IsLate);
        }
    }

    /// <summary>Uses each capability at once, as the first and the last moment of a process are the worst.</summary>
    private Task ServeEachRequestAsync() => Task.WhenAll(Enum.GetValues<Request>().Select(ServeAsync));

    private Task ServeAsync(Request request) => !shop.HasLoad ? Task.CompletedTask : request switch
    {
        Request.Publish => messages.PublishAsync(_group!, NumberedBytes.DrawSize(shop.Referee.Random)),
        Request.SendInChannel => channel.SendAsync(),
        Request.SendInHub => hub.SendAsync(),
        Request.WriteValue => shop.Values.WriteAsync(node, _values!),
        Request.ChangeRow => cache.ChangeRowAsync(),
        Request.UseSession => sessions.ServeAsync(),
        _ => cache.FillAsync(),
    };

    private enum Request
    {
        Publish,
        SendInChannel,
        SendInHub,
        WriteValue,
        ChangeRow,
        UseSession,
        ReadRows,
    }
}
