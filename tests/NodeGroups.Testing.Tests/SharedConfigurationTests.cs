using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>Shared configuration works in virtual time, and a seed repeats it.</summary>
public sealed class SharedConfigurationTests
{
    [Test]
    public Task Settings_should_reach_all_hosts_through_a_cut_and_restarts() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            TestHost one = await cluster.StartAsync("one", Share);
            TestHost two = await cluster.StartAsync("two", host => Share(WithNode(host)));
            await cluster.UntilWholeAsync();
            ISharedValues<JsonElement> settings = await one.Node.All.GetValuesAsync(SharedConfiguration.Map);

            cluster.Cut(one, two);
            await settings.SetAsync("Limits:Max", JsonElement.Parse("100"));
            await cluster.DelayAsync(Seconds(60));
            Assert.That((Read(one).Max, Read(two).Max), Is.EqualTo((100, 10)));

            cluster.Heal();
            await cluster.UntilAsync(() => Read(two).Max == 100, within: Seconds(60));

            await settings.SetAsync("Limits:Min", JsonElement.Parse("\"abc\""));
            cluster.Kill(two);
            await cluster.RestartAsync(two);
            Assert.That((Read(two).Min, Read(two).Max), Is.EqualTo((0, 100)));
            Assert.That(cluster.Transcript, Has.Some.Match(@"rejected the \w+ of the shared setting Limits:Min\."));

            await cluster.StopAsync(two);
        });

    private static IHostApplicationBuilder WithNode(IHostApplicationBuilder host)
    {
        host.Services.AddNodeGroups(static _ => { });
        return host;
    }

    private static void Share(IHostApplicationBuilder host) =>
        host.AddSharedConfiguration("Limits").Services.AddOptions<Limits>().BindConfiguration("Limits");

    private static Limits Read(TestHost host) => host.Get<IOptionsMonitor<Limits>>().CurrentValue;

    private sealed class Limits
    {
        public int Min { get; set; }

        public int Max { get; set; } = 10;
    }
}
