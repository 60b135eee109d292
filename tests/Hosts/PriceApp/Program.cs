// The manual's price subscriber and a scheduled message, for the trial "prices". A folder stands for the database.
//   PriceApp --Database FOLDER --Product NAME    follows lines of input: "change" changes the price of its product,
//                                                and "show" prints its copy of all prices
using NodeGroups;
using NodeGroups.PriceHost;

Topic<Price> changes = Topic.Create<Price>("price-changes");
Topic<int> reports = Topic.Create<int>("reports");

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
Catalog catalog = new(builder.Configuration["Database"]!, builder.Configuration["Product"]!);
await catalog.ReloadAsync(CancellationToken.None);
builder.Services.AddSingleton(catalog);
builder.Services.AddNodeGroupsSubscriber(
    changes,
    (Catalog copy, Rumor<Price> change, CancellationToken stop) => copy.ApplyAsync(change.Value, stop),
    options => options.OnLoss = (copy, _, stop) => copy.ReloadAsync(stop));
builder.Services.AddNodeGroupsSubscriber(
    reports,
    (Catalog _, Rumor<int> report, CancellationToken _) => Console.Out.WriteLineAsync($"report {DateTime.UtcNow.Ticks} {report.Id}"));

using IHost host = builder.Build();
await host.StartAsync();
IGroup all = host.Services.GetRequiredService<INode>().All;
TimeSpan interval = TimeSpan.FromSeconds(builder.Configuration.GetValue<int>("Interval"));
await all.ScheduleGossipAsync(interval, reports, 0, new ScheduleOptions { Key = "reports" });

Console.WriteLine("ready");
while (Console.ReadLine() is { } command)
{
    if (command == "show")
    {
        Console.WriteLine($"copy {catalog} in {all.Schedules.Count} schedule");
    }
    else if (await catalog.TryChangeAsync() is { } price)
    {
        await all.GossipAsync(changes, price);
    }
}

await host.StopAsync();
