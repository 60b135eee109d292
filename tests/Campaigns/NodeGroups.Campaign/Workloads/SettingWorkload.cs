using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Campaign;

/// <summary>Changes shared settings. Each instance's configuration has them from its start on, by the
/// <see cref="ValueRule"/>.</summary>
internal sealed class SettingWorkload(IServiceProvider services, IConfiguration configuration) : Workload(services)
{
    private const string Section = "Limits";

    private ISharedValues<JsonElement> _settings = null!;

    private ValueRule Rule => Shop.Share(() => new SettingRule(new ValueRule(Shop))).Rule;

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.AddSharedConfiguration(Section);

    public override async Task OpenAsync(CancellationToken cancellationToken) =>
        _settings = await Node.All.GetValuesAsync(SharedConfiguration.Map, cancellationToken);

    public override Task ServeAsync() => Rule.WriteAsync(Node, (key, value) => value is { } number
        ? _settings.SetAsync($"{Section}:{key}", JsonSerializer.SerializeToElement(number))
        : _settings.RemoveAsync($"{Section}:{key}"));

    public override void OnKilled(NodeId killed) => Rule.OnKilled(killed);

    public override void Check() => Rule.Check(Node, key => configuration.GetValue<long?>($"{Section}:{key}"));

    private sealed record SettingRule(ValueRule Rule);
}
