using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Tests;

/// <summary>An application on <see cref="IHostBuilder"/>, as those with a <c>Startup</c> class are.</summary>
internal sealed class StartupClassTests
{
    [Test]
    public async Task Shared_settings_should_override_the_sections_of_all_calls()
    {
        await using MemoryCluster cluster = new();
        Node admin = await cluster.StartAsync("admin");
        ISharedValues<JsonElement> settings = await admin.All.GetValuesAsync(SharedConfiguration.Map);
        string[] keys = ["Limits:Orders", "Mail:Retries", "Other:Count"];
        foreach (string key in keys)
        {
            await settings.SetAsync(key, JsonElement.Parse("7"));
        }

        using IHost host = new HostBuilder()
            .ConfigureAppConfiguration(configuration => configuration.AddInMemoryCollection(keys.ToDictionary(static key => key, static string? (_) => "1")))
            .AddSharedConfiguration("Limits")
            .ConfigureServices(services => services.AddNodeGroups(options =>
            {
                options.TransportFactory = cluster.Network;
                options.Seeds.Add(admin.Address);
            }))
            .AddSharedConfiguration("Mail")
            .Build();
        await host.StartAsync(cluster.Token);

        Assert.That(keys.Select(key => host.Services.GetRequiredService<IConfiguration>()[key]), Is.EqualTo(["7", "7", "1"]));
    }
}
