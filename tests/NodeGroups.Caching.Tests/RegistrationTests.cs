using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.NullObjects;

namespace NodeGroups.Caching.Tests;

/// <summary>A wrong registration stops the start with an error that names the line.</summary>
internal sealed class RegistrationTests
{
    private const string HybridLine = "AddHybridCache().AddNodeGroups()";
    private const string FusionLine = "AddFusionCache().WithNodeGroupsBackplane()";

    private static readonly Dictionary<string, Action<IServiceCollection>> s_mistakes = new()
    {
        ["hybrid twice"] = static services => services.AddHybridCache().AddNodeGroups().AddNodeGroups(),
        ["hybrid replaced"] = static services =>
            services.AddHybridCache().AddNodeGroups().Services.AddFusionCache().AsHybridCache(),
        ["fusion twice"] = static services =>
            services.AddFusionCache().WithNodeGroupsBackplane().WithNodeGroupsBackplane(),
        ["fusion after another"] = static services =>
            services.AddFusionCache().WithBackplane(new NullBackplane()).WithNodeGroupsBackplane(),
        ["fusion before another"] = static services =>
            services.AddFusionCache("named").WithNodeGroupsBackplane().WithBackplane(new NullBackplane()),
        ["fusion after a registered one"] = static services => services
            .AddSingleton<ZiggyCreatures.Caching.Fusion.Backplane.IFusionCacheBackplane, NullBackplane>()
            .AddFusionCache().WithRegisteredBackplane().WithNodeGroupsBackplane(),
    };

    private static IEnumerable<string> Mistakes => s_mistakes.Keys;

    [TestCase(Framework.Hybrid, HybridLine)]
    [TestCase(Framework.Fusion, FusionLine)]
    public async Task Host_should_not_start_without_a_node(Framework framework, string line)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddCache(framework);
        using IHost host = builder.Build();

        await Assert.ThatAsync(
            () => host.StartAsync(),
            Throws.InvalidOperationException.With.Message.Contains(line).And.Message.Contains("AddNodeGroups(builder"));
    }

    [TestCaseSource(nameof(Mistakes))]
    public async Task Host_should_not_start_with_a_second_backplane(string mistake)
    {
        await using Instances instances = new(s_mistakes[mistake]);
        string line = mistake.StartsWith("hybrid", StringComparison.Ordinal) ? HybridLine : FusionLine;

        await Assert.ThatAsync(instances.StartAsync, Throws.InvalidOperationException.With.Message.Contains(line));
    }

    [Test]
    public async Task FusionCache_without_tagging_should_warn_that_it_cannot_be_cleared()
    {
        await using Instances instances = new(static services => services.AddFusionCache()
            .WithNodeGroupsBackplane(static options => options.InvalidateOnSet = false)
            .WithOptions(static options => options.DisableTagging = true));

        Assert.That((await instances.StartAsync()).Warnings, Is.EqualTo([1951]));
    }
}
