using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Keeps a copy of the prices in a database, as gossip.md teaches: it loads them, applies each message, and loads
/// them again in <c>OnLoss</c>. At rest, every copy is right.</summary>
internal sealed class SubscriberWorkload(IServiceProvider services, SubscriberWorkload.Catalog catalog) : Workload(services)
{
    /// <summary>Each process changes only its own products, because only each publisher's messages have an order.</summary>
    private const int Products = 20;

    private static readonly Topic<Price> s_changes = Topic.Create<Price>("price-changes");
    private static readonly TimeSpan s_applying = TimeSpan.FromMilliseconds(150);

    /// <summary>When the latest message has been applied, or will have been.</summary>
    private TimeSpan _appliedAt;

    private Database Prices => Shop.Share(static () => new Database());

    public static void AddTo(IHostApplicationBuilder host, Shop shop)
    {
        host.Services.AddSingleton(new Catalog { Prices = shop.Share(static () => new Database()).Load() });
        host.Services.AddNodeGroupsSubscriber(
            s_changes,
            (SubscriberWorkload workload, Rumor<Price> change, CancellationToken stop) => workload.ApplyAsync(change.Value, stop),
            options =>
            {
                options.Group = shop.Settings.Group ?? GroupName.All;
                options.OnLoss = (workload, _, stop) => workload.ReloadAsync(stop);
            });
    }

    /// <summary>Changes a price. An import changes it many times, faster than the subscribers follow.</summary>
    public override async Task ServeAsync()
    {
        string product = $"{Node.Name}({Node.Id.ToShortString()})-{Referee.Random.Next(Products)}";
        int changes = Referee.Random.Next(8) == 0 ? 30 : 1;
        for (int i = 1; i <= changes && !Shop.WithoutDatabase.Contains(Node.Address); i++)
        {
            Change change = new(new Price(product, Referee.NextNumber()), Node, Now, FindWitnesses());
            Prices.Latest[product] = change;

            // A kill in this time leaves a change that no message tells of.
            await Task.Delay(i == changes ? Referee.Draw(0, 2) : TimeSpan.Zero, Clock);
            await Instance.Group.GossipAsync(s_changes, change.Price);
            change.IsPublished = true;
        }
    }

    public override async Task CheckAllAsync()
    {
        // What has waited during a long warm-up takes minutes to apply.
        SubscriberWorkload[] all = Shop.FindReady<SubscriberWorkload>();
        await Referee.Cluster.UntilAsync(() => all.All(one => Now > one._appliedAt + s_applying), TimeSpan.FromMinutes(5));

        // A reload that has failed is repeated after up to 30 seconds.
        for (TimeSpan end = Now + TimeSpan.FromSeconds(45); all.Any(static one => one.FindStale() is not null) && Now < end;)
        {
            await Referee.Cluster.DelayAsync(TimeSpan.FromSeconds(1));
        }

        foreach (SubscriberWorkload one in all)
        {
            if (one.FindStale() is { } change)
            {
                one.Report($"The copy lacks {change.Price} of {change.Time}, which was {(change.IsPublished ? "" : "not ")}published.");
            }
        }

        Prices.Latest.Clear();
    }

    /// <summary>Returns the instances that would notice the end of this one.</summary>
    private NodeId[] FindWitnesses() =>
        [.. Shop.Ready.Where(one => one.Group.View.Contains(Node.Id)).Select(static one => one.Node.Id)];

    private Change? FindStale() => Prices.Latest.Values.FirstOrDefault(
        change => catalog.Prices.GetValueOrDefault(change.Price.Product) != change.Price.Value && IsOwed(change));

    /// <summary>No instance can learn of a change whose writer has ended without ever reaching it.</summary>
    private bool IsOwed(Change change) => change.Witnesses.Contains(Node.Id) || Shop.Ready.Exists(one => one.Node == change.Writer)
        || !(Ward.WasKilled(change.Writer.Id) || Ward.IsSick(change.Writer.Id) || Ward.IsSick(Node.Id));

    private async Task ApplyAsync(Price price, CancellationToken stop)
    {
        _appliedAt = Now + s_applying;
        await Task.Delay(s_applying, Clock, stop);
        catalog.Prices[price.Product] = price.Value;
    }

    private async Task ReloadAsync(CancellationToken stop)
    {
        await Task.Delay(Referee.Draw(0, 0.3), Clock, stop);
        Shop.RequireDatabase(Node);
        catalog.Prices = Prices.Load();
    }

    /// <summary>The copy of one process.</summary>
    internal sealed class Catalog
    {
        public required Dictionary<string, long> Prices { get; set; }
    }

    private sealed record Price(string Product, long Value);

    private sealed record Change(Price Price, INode Writer, TimeSpan Time, NodeId[] Witnesses)
    {
        public bool IsPublished { get; set; }
    }

    private sealed class Database
    {
        /// <summary>Gets the latest change of each product since the last check.</summary>
        public Dictionary<string, Change> Latest { get; } = [];

        public Dictionary<string, long> Load() => Latest.ToDictionary(static one => one.Key, static one => one.Value.Price.Value);
    }
}
