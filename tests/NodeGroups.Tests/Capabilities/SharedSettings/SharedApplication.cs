using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Options;
using NodeGroups.Values;

namespace NodeGroups.Tests;

/// <summary>An application that shares the section <c>Limits</c>, and an operator's node in its cluster.</summary>
internal sealed class SharedApplication : IAsyncDisposable
{
    private readonly MemoryCluster _cluster = new();
    private IHost? _host;
    private Node? _operator;
    private int _marks;

    /// <param name="file">The application's <c>appsettings.json</c>.</param>
    public SharedApplication(string file = """{ "Limits": { "Min": 1, "Max": 10 } }""")
    {
        Builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(file)));
        Builder.Logging.AddFakeLogging();
        Builder.AddSharedConfiguration("Limits", "Mark");
        Builder.Services.AddNodeGroups(options =>
        {
            (options.Listen, options.TransportFactory) = (new NodeAddress("application", 7400), _cluster.Network);
            options.Seeds.Add(_operator!.Address);
        });
    }

    public HostApplicationBuilder Builder { get; } = Host.CreateEmptyApplicationBuilder(settings: null);

    public IConfiguration Configuration => Builder.Configuration;

    public IServiceProvider Services => _host!.Services;

    public Limits Current => Services.GetRequiredService<IOptionsMonitor<Limits>>().CurrentValue;

    public ValueDiagnostics Report => Copy.Report;

    private ValueCopy Copy => ((Node)Services.GetRequiredService<NodeStarter>().Running).Values.All.Copy;

    /// <summary>Binds <see cref="Limits"/>, which are valid if the minimum is not above the maximum.</summary>
    public OptionsBuilder<Limits> AddLimits() => Builder.Services.AddOptions<Limits>()
        .BindConfiguration("Limits")
        .Validate(static limits => limits.Min <= limits.Max, "Min is above Max.");

    /// <summary>Starts the application in a cluster that has some settings already.</summary>
    public async Task StartAsync(params (string Key, string Json)[] settings)
    {
        _operator = await _cluster.StartAsync("operator");
        foreach ((string key, string json) in settings)
        {
            await WriteAsync(key, json);
        }

        _host = Builder.Build();
        await _host.StartAsync(_cluster.Token);
    }

    /// <summary>Writes on the operator's node, and waits until the application has dealt with it.</summary>
    /// <param name="key">The key.</param>
    /// <param name="json">The value; null to remove it.</param>
    public async Task SetAsync(string key, string? json)
    {
        await _operator!.All.WaitForMembersAsync(2, _cluster.Token);
        using KeyWatcher arrival = Copy.Watch(SharedConfiguration.Map.Name);
        await WriteAsync(key, json);
        EntryKey written = new(SharedConfiguration.Map.Name, key);
        while (Copy.Find(written)?.Hash != _operator.Values.All.Copy.Find(written)!.Hash)
        {
            await arrival.NextAsync(_cluster.Token);
        }

        await SettleAsync();
    }

    /// <summary>Lets entries with given stamps, which need not be JSON, arrive together.</summary>
    public Task ReceiveAsync(params (string Key, string Json, ulong Stamp)[] entries)
    {
        Copy.Merge([.. entries.Select(one => new ValueEntry(
            new EntryKey(SharedConfiguration.Map.Name, one.Key),
            one.Stamp,
            _operator!.Id,
            Encoding.UTF8.GetBytes(one.Json)))]);
        return SettleAsync();
    }

    public async Task<string[]> ReadLogAsync(int id)
    {
        await Services.FlushLogAsync();
        IReadOnlyList<FakeLogRecord> lines = Services.GetFakeLogCollector().GetSnapshot();
        return [.. lines.Where(line => line.Id.Id == id).Select(line => line.Message)];
    }

    public async Task<Exception?> ReadFirstExceptionAsync(int id)
    {
        await Services.FlushLogAsync();
        return Services.GetFakeLogCollector().GetSnapshot().First(line => line.Id.Id == id).Exception;
    }

    public async ValueTask DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.StopAsync(_cluster.Token);
            await ((IAsyncDisposable)_host).DisposeAsync();
        }

        await _cluster.DisposeAsync();
    }

    private async Task WriteAsync(string key, string? json)
    {
        ISharedValues<JsonElement> map = await _operator!.All.GetValuesAsync(SharedConfiguration.Map, _cluster.Token);
        await (json is null
            ? map.RemoveAsync(key, _cluster.Token)
            : map.SetAsync(key, JsonElement.Parse(json), _cluster.Token));
    }

    /// <summary>Sends two marks through the application. When the second shows, the batch of the first has
    /// ended.</summary>
    private async Task SettleAsync()
    {
        for (int i = 0; i < 2; i++)
        {
            string mark = (++_marks).ToString(CultureInfo.InvariantCulture);
            Copy.Write(
                new EntryKey(SharedConfiguration.Map.Name, "Mark"),
                Encoding.UTF8.GetBytes(mark),
                _operator!.Id,
                DateTimeOffset.UnixEpoch);
            while (true)
            {
                TaskCompletionSource reloaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
                using IDisposable listening =
                    Configuration.GetReloadToken().RegisterChangeCallback(_ => reloaded.SetResult(), state: null);
                if (Configuration["Mark"] == mark)
                {
                    break;
                }

                await reloaded.Task.WaitAsync(_cluster.Token);
            }
        }
    }

    internal sealed class Limits
    {
        public int Min { get; set; }

        public int Max { get; set; }

        public string? Unit { get; set; }

        public List<int> Steps { get; } = [];
    }

    /// <summary>Reads the maximum when it starts, and not earlier.</summary>
    internal sealed class Reader(IServiceProvider services) : IHostedService
    {
        public int Max { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken)
        {
            Max = services.GetRequiredService<IOptionsMonitor<Limits>>().CurrentValue.Max;
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
