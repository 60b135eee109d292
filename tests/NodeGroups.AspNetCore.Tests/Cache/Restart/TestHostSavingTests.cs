using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>By default, an application keeps its entries in a real folder, unless a test hosts it.</summary>
internal sealed class TestHostSavingTests
{
    private readonly EphemeralDataProtectionProvider _keys = new();
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("nodegroups-restart");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    /// <summary><c>WebApplicationFactory</c> sets the application's name to that of its assembly, and uses either
    /// server.</summary>
    [TestCase(false, null, "tea")]
    [TestCase(true, null, null)]
    [TestCase(false, "NodeGroups.AspNetCore.Tests", null)]
    public async Task Next_host_should_see_the_entries_only_outside_a_test(
        bool hasTestServer, string? application, string? expected)
    {
        await using (WebApplication first = await StartAsync(hasTestServer, application))
        {
            await first.Services.GetRequiredService<IDistributedCache>().SetStringAsync("basket", "tea");
            await first.StopAsync();
        }

        await using WebApplication next = await StartAsync(hasTestServer, application);

        IDistributedCache cache = next.Services.GetRequiredService<IDistributedCache>();
        Assert.That(await cache.GetStringAsync("basket"), Is.EqualTo(expected));
        await next.StopAsync();
    }

    private async Task<WebApplication> StartAsync(bool hasTestServer, string? application)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions { ApplicationName = application, EnvironmentName = Environments.Production });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        if (hasTestServer)
        {
            builder.WebHost.UseTestServer();
        }

        builder.Services.AddSingleton<IDataProtectionProvider>(_keys).AddNodeGroupsDistributedCache()
            .AddNodeGroups(node => node.SeedsFolder = _folder.FullName);
        WebApplication host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
