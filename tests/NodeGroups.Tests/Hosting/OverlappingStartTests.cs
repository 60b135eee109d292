using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Tests.Processes;
using NodeGroups.Transport;
using NodeGroups.Values;

namespace NodeGroups.Tests;

/// <summary>An application that starts while its predecessor still has the port or the data folder.</summary>
internal sealed class OverlappingStartTests
{
    [Test]
    public async Task Host_should_warn_and_start_with_the_last_value_when_its_predecessor_has_stopped()
    {
        ValueMap<int> map = ValueMap.Create<int>("stock");
        using TemporaryFolder folder = new();
        await using INode old = await Node.StartAsync(new NodeOptions { DataFolder = folder.Path("data") });
        TaskCompletionSource warned = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host = Build(options => options.DataFolder = folder.Path("data"), warned);

        Task starting = host.StartAsync();
        await Task.WhenAny(warned.Task, starting);
        await (await old.All.GetValuesAsync(map)).SetAsync("tea", 7);
        await old.DisposeAsync();
        await starting;

        ISharedValues<int> values = await host.Services.GetRequiredService<INode>().All.GetValuesAsync(map);
        Assert.That((values.TryGetValue("tea", out int stock), stock), Is.EqualTo((true, 7)));
        await host.StopAsync();
    }

    [Test]
    public async Task Host_should_warn_and_fail_if_its_port_stays_in_use()
    {
        await using INode old = await Node.StartAsync(new NodeOptions());
        TaskCompletionSource warned = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host =
            Build(options => (options.Listen, options.JoinTimeout) = (old.Address, TimeSpan.FromSeconds(1)), warned);

        await Assert.ThatAsync(() => host.StartAsync(), Throws.TypeOf<TransportException>());
        await warned.Task;
    }

    private static IHost Build(Action<NodeOptions> configure, TaskCompletionSource warned)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddNodeGroups(configure);
        builder.Logging.AddFakeLogging(logs => logs.OutputSink = line =>
        {
            if (line.Contains("may still be shutting down", StringComparison.Ordinal))
            {
                warned.TrySetResult();
            }
        });
        return builder.Build();
    }
}
