using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.FeatureManagement;
using NodeGroups.Runtime;

namespace NodeGroups.Tool.Tests;

/// <summary>An instance named <c>shop</c>, on loopback, that shares its limits and flags.</summary>
internal sealed class SharingShop(IHost host) : IAsyncDisposable
{
    private const string File = """
        {
          "Shop": { "Password": "secret", "Prices": { "Tea": 3 } },
          "Limits": { "Max": 10, "Sub": { "X": 1 }, "Admins": ["ann", "bob", "eve"], "Wait": "00:00:10" },
          "FeatureManagement": { "Live": true },
          "feature_management": { "feature_flags": [{ "id": "A", "enabled": true }, { "id": "B", "enabled": false }] }
        }
        """;

    public INode Node => host.Services.GetRequiredService<INode>();

    public IOptionsMonitor<Limits> Monitor => host.Services.GetRequiredService<IOptionsMonitor<Limits>>();

    public static async Task<SharingShop> StartAsync(
        INode? seed = null, bool mergesById = false, string? dataFolder = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(File)));
        builder.AddSharedConfiguration("Limits", "Shop:Prices", "FeatureManagement", "feature_management", "Logging");
        builder.Logging.AddConfiguration(builder.Configuration.GetSection("Logging"));
        builder.Configuration.AddInMemoryCollection([new("Limits:Sub:Fixed", "7")]);
        builder.Services.AddOptions<Limits>().BindConfiguration("Limits")
            .Validate(limits => limits.Max >= 0, "Max is negative.");
        builder.Services.AddFeatureManagement();
        builder.Services.Configure<ConfigurationFeatureDefinitionProviderOptions>(
            options => options.CustomConfigurationMergingEnabled = mergesById);
        builder.Services.AddNodeGroups(options =>
        {
            options.Name = "shop";
            options.Listen = NodeAddress.Loopback();
            options.DataFolder = dataFolder;
            options.TimeProvider = new PatientClock();
            if (seed is not null)
            {
                options.Seeds.Add(seed.Address);
            }
        });
        IHost host = builder.Build();
        await host.StartAsync();
        return new SharingShop(host);
    }

    public Task<ToolRun> SetAsync(params string[] arguments) =>
        ToolRun.OfAsync(Node, ["values", "set", "configuration", "--timeout", "60", .. arguments]);

    public Task<bool> IsOnAsync(string flag) =>
        host.Services.GetRequiredService<IFeatureManager>().IsEnabledAsync(flag);

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        await ((IAsyncDisposable)host).DisposeAsync();
    }

    /// <summary>A node gives its application two seconds to judge a write. On a busy machine, compiling that code takes
    /// longer.</summary>
    private sealed class PatientClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(
                callback, state, dueTime == SettingPreview.StepTimeout ? TimeSpan.FromSeconds(20) : dueTime, period);
    }

    internal sealed class Limits
    {
        public int Max { get; set; }

        public Dictionary<string, int> Sub { get; } = [];

        public List<string> Admins { get; set; } = [];

        public TimeSpan Wait { get; set; }

        public DateTime? Until { get; set; }
    }
}
