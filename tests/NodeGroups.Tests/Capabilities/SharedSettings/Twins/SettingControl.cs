using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.FeatureManagement;

namespace NodeGroups.Tests;

/// <summary>The framework alone. Its operator edits the files, and holds back an edit that breaks the
/// application.</summary>
internal sealed class SettingControl(string[] files, bool mergesById)
{
    private readonly List<SettingWrite> _writes = [];

    /// <summary>The index of each key's accepted write.</summary>
    private Dictionary<string, int> _accepted = [];

    /// <summary>Gets what the application sees.</summary>
    public List<string> Seen { get; private set; } = [];

    /// <summary>Gets the keys whose latest write is held back.</summary>
    public string[] RefusedKeys =>
    [
        .. _writes.Select(write => write.Key).Distinct()
            .Where(key => _accepted.GetValueOrDefault(key, -1) != LatestOf(key)),
    ];

    public IReadOnlyList<SettingWrite> Writes => _writes;

    public async Task StartAsync() =>
        Seen = await RunAsync(files, files) ?? throw new InvalidDataException("A file is wrong.");

    public async Task WriteAsync(SettingWrite write)
    {
        _writes.Add(write);
        if (!await TryAsync(RefusedKeys) && RefusedKeys.Length > 1)
        {
            await TryAsync([write.Key]);
        }
    }

    private int LatestOf(string key) => _writes.FindLastIndex(write => write.Key == key);

    private async Task<bool> TryAsync(string[] keys)
    {
        Dictionary<string, int> next = new(_accepted);
        foreach (string key in keys)
        {
            next[key] = LatestOf(key);
        }

        EditedFiles edited = new(files);
        foreach (int index in next.Values.Order())
        {
            edited.Edit(_writes[index]);
        }

        edited.DeleteFlagsReplacedByName();
        string[] contents = edited.ToJson();
        if (mergesById)
        {
            edited.AdaptToMergingById(files);
        }

        if (await RunAsync(contents, edited.ToJson()) is not { } seen)
        {
            return false;
        }

        _accepted = next;
        Seen = seen;
        return true;
    }

    /// <returns>Null if the application is broken.</returns>
    private async Task<List<string>?> RunAsync(string[] contents, string[] contentsForFlags)
    {
        using ConfigurationManager configuration = new();
        using ConfigurationManager flags = new();
        TwinShop.AddFiles(configuration, contents);
        TwinShop.AddFiles(flags, contentsForFlags);

        // The library takes this mistake for false, without an exception.
        if (configuration.GetSection("FeatureManagement").GetChildren().Any(flag => flag.Value == "ture"))
        {
            return null;
        }

        IServiceCollection services = new ServiceCollection().AddSingleton<IConfiguration>(configuration);
        services.AddSingleton<IFeatureDefinitionProvider>(_ => new ConfigurationFeatureDefinitionProvider(
            flags, new() { CustomConfigurationMergingEnabled = mergesById }));
        TwinShop.AddServices(services, mergesById);
        await using ServiceProvider application = services.BuildServiceProvider();
        try
        {
            return await TwinShop.ObserveAsync(application);
        }
        catch (Exception exception)
            when (exception is InvalidOperationException or OptionsValidationException or FeatureManagementException)
        {
            return null;
        }
    }
}
