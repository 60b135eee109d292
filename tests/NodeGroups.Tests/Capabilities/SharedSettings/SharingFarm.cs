using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Tests;

/// <summary>Instances of an application in one cluster. The test decides which of them gets a write first.</summary>
/// <param name="configure">Adds the sources, the shared sections and the services of each instance.</param>
internal sealed class SharingFarm(Action<HostApplicationBuilder> configure) : IAsyncDisposable
{
    private readonly InMemoryNetwork _network = new();
    private readonly List<IHost> _hosts = [];

    /// <summary>Gets or sets the time of the test's last write.</summary>
    public DateTimeOffset Clock { get; set; } = DateTimeOffset.UnixEpoch;

    public IReadOnlyList<IServiceProvider> Instances => _hosts.ConvertAll(host => host.Services);

    public static ValueCopy CopyOf(IServiceProvider instance) => NodeOf(instance).Values.All.Copy;

    public async Task<IServiceProvider> StartAsync(Action<HostApplicationBuilder>? configureThisOne = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        configure(builder);
        builder.Services.AddNodeGroups(options =>
        {
            options.Listen = new NodeAddress($"web-{_hosts.Count}", 7400);
            options.TransportFactory = _network;
            if (_hosts.Count > 0)
            {
                options.Seeds.Add(NodeOf(_hosts[0].Services).Address);
            }
        });
        configureThisOne?.Invoke(builder);
        IHost host = builder.Build();
        await host.StartAsync();
        _hosts.Add(host);
        return host.Services;
    }

    /// <summary>Writes a value, or a removal for null, and waits until all instances have dealt with it.</summary>
    public async Task SetAsync(string key, string? json)
    {
        await WriteAtAsync(Instances[0], key, json);
        await SettleAsync();
    }

    /// <summary>Makes a write that is later than all before it, and lets only one instance deal with it.</summary>
    public Task WriteAtAsync(IServiceProvider instance, string key, string? json)
    {
        Clock = Clock.AddSeconds(1);
        byte[]? value = json is null ? null : Encoding.UTF8.GetBytes(json);
        CopyOf(instance).Write(new EntryKey(SharedConfiguration.Map.Name, key), value, NodeOf(instance).Id, Clock);
        return CatchUpAsync(CopyOf(instance));
    }

    /// <summary>Gives all entries to all instances, until none of them writes any more.</summary>
    public async Task SettleAsync()
    {
        ValueCopy[] copies = [.. Instances.Select(CopyOf)];
        ulong[] digests;
        do
        {
            digests = ReadDigests();
            ValueEntry[] entries = [.. copies.SelectMany(copy => copy.Read(table => table.Entries.ToArray()))];
            foreach (ValueCopy copy in copies)
            {
                copy.Merge(entries);
                await CatchUpAsync(copy);
            }
        }
        while (!digests.SequenceEqual(ReadDigests()));

        ulong[] ReadDigests() => [.. copies.Select(static copy => copy.Read(static table => table.Digest))];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in _hosts)
        {
            await host.StopAsync();
            await ((IAsyncDisposable)host).DisposeAsync();
        }
    }

    private static Node NodeOf(IServiceProvider instance) => (Node)instance.GetRequiredService<NodeStarter>().Running;

    private static async Task CatchUpAsync(ValueCopy copy) =>
        await copy.Report.Settings!.ExplainAsync("any key", CancellationToken.None);
}
