using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.NullObjects;

namespace NodeGroups.Caching.Tests;

/// <summary>A wrong registration stops the start with an error that names the line, and an unusual one works.
/// </summary>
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
    public async Task Decorated_cache_should_be_connected_and_spare_the_second_level(
        [Values] bool isBeforeOurLine, [Values] bool movesRegistration)
    {
        SecondLevel level = new();
        await using Instances instances = new(services =>
        {
            IHybridCacheBuilder builder = services.AddSingleton<IDistributedCache>(level).AddHybridCache();
            Action[] steps = [() => builder.AddNodeGroups(), () => PassingCache.Decorate(services, movesRegistration)];
            Array.ForEach(isBeforeOurLine ? [steps[1], steps[0]] : steps, static step => step());
        });
        (Instance one, Instance other) = await instances.StartTwoAsync();
        await other.Cache.ReadAsync("tea", "old");

        await one.Cache.SetAsync("tea", "set");
        await other.CatchUpWithAsync(one);
        Assert.That(await other.Cache.PeekAsync("tea"), Is.EqualTo("set"));

        await other.DoubtAsync(Framework.Hybrid, one);
        Assert.That(await other.Cache.PeekAsync("tea"), Is.EqualTo("set"));
        Assert.That(level.Changes, Is.EqualTo(["set tea", "set tea"]));
    }

    [Test]
    public async Task HybridCache_should_go_on_ignoring_a_second_level_that_is_only_memory([Values] bool isKeyed)
    {
        MemoryDistributedCache level = new(Options.Create(new MemoryDistributedCacheOptions()));
        string? key = isKeyed ? "level" : null;
        await using Instances instances = new(services => services
            .AddSingleton<IMemoryCache, MemoryCache>()
            .AddKeyedSingleton<IDistributedCache>(key, level)
            .AddHybridCache(options => options.DistributedCacheServiceKey = key)
            .AddNodeGroups());
        HybridCache cache = (await instances.StartAsync()).Cache;

        await cache.SetAsync("tea", "set");

        Assert.That((await cache.PeekAsync("tea"), await level.GetAsync("tea")), Is.EqualTo(("set", (byte[]?)null)));
    }

    [Test]
    public async Task Cache_should_be_disposed_unless_it_was_registered_as_an_instance([Values] bool isInstance)
    {
        await using ServiceProvider plain = new ServiceCollection().AddHybridCache().Services.BuildServiceProvider();
        using PassingCache own = new(plain.GetRequiredService<HybridCache>());
        await using (Instances instances = new(AddCache))
        {
            await instances.StartAsync();
        }

        Assert.That(own.IsDisposed, Is.EqualTo(!isInstance));

        void AddCache(IServiceCollection services)
        {
            services.Add(isInstance
                ? ServiceDescriptor.Singleton<HybridCache>(own)
                : ServiceDescriptor.Singleton<HybridCache>(_ => own));
            services.AddHybridCache().AddNodeGroups();
        }
    }
}
