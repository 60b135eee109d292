using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.FeatureManagement;

namespace NodeGroups.Tests;

/// <summary>The application of the twin tests, without our line.</summary>
internal static class TwinShop
{
    public static string[] SharedSections { get; } = ["Limits", "FeatureManagement", "feature_management"];

    public static string[] Flags { get; } = ["Live", "Beta", "Debug"];

    public static void AddFiles(IConfigurationBuilder configuration, IEnumerable<string> files)
    {
        foreach (string file in files)
        {
            configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(file)));
        }
    }

    public static void AddServices(IServiceCollection services, bool mergesById)
    {
        services.AddOptions<Limits>().BindConfiguration("Limits").Validate(limits => limits.Min <= limits.Max);
        services.AddFeatureManagement();
        services.Configure<ConfigurationFeatureDefinitionProviderOptions>(
            options => options.CustomConfigurationMergingEnabled = mergesById);
    }

    /// <summary>Returns all that the application can see, or throws what a request would meet.</summary>
    public static async Task<List<string>> ObserveAsync(IServiceProvider services)
    {
        IConfiguration configuration = services.GetRequiredService<IConfiguration>();
        List<string> seen =
        [
            JsonSerializer.Serialize(services.GetRequiredService<IOptionsMonitor<Limits>>().CurrentValue),
            $"third administrator={configuration["Limits:Admins:2"]}",
            .. SharedSections.Append("Database")
                .SelectMany(section => configuration.GetSection(section).AsEnumerable())
                .Select(setting => $"{setting.Key.ToUpperInvariant()}={setting.Value ?? "(null)"}"),
        ];
        foreach (string flag in Flags)
        {
            seen.Add($"{flag} is {await services.GetRequiredService<IFeatureManager>().IsEnabledAsync(flag)}");
        }

        return seen;
    }

    internal sealed class Limits
    {
        public int Min { get; set; }

        public int Max { get; set; }

        /// <summary>Gets or sets a setting that no file has, so that its default must survive.</summary>
        public string? Note { get; set; } = "default";

        public string[]? Admins { get; set; }

        public List<Server>? Servers { get; set; }
    }

    internal sealed class Server
    {
        public string? Host { get; set; }

        public int Port { get; set; }
    }
}
