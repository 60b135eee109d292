using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;

namespace NodeGroups.Caching.Tests;

/// <summary>Blazor stores paused circuits in HybridCache. Without an L2 cache, memory has their only copy.</summary>
internal sealed class PausedCircuitTests
{
    public enum Setup
    {
        Plain,
        L2Cache,
        InnerDecorator,
        DecoratorThatMovesRegistration,
        OuterDecorator,
    }

    [Test]
    public Task Circuit_should_resume_after_a_crash_of_another_instance() =>
        TestCluster.RunAsync(seed: 1, static async cluster =>
        {
            TestHost host = await cluster.StartAsync("a", static one => AddCache(one.Services, Setup.Plain));
            TestHost other = await cluster.StartAsync("b", static one => one.Services.AddCache(Framework.Hybrid));
            HybridCache cache = host.Get<HybridCache>();
            using CircuitStore circuits = new(cache);
            await cluster.DelayAsync(TimeSpan.FromSeconds(5));
            await circuits.PauseAsync("ann");
            await cache.ReadAsync("tea", "old");

            cluster.Crash(other);
            await cluster.DelayAsync(TimeSpan.FromSeconds(60));

            Assert.That(await cache.PeekAsync("tea"), Is.Null);
            Assert.That(await circuits.ResumeAsync("ann"), Is.True);
        });

    [Test]
    public async Task Clearing_should_keep_circuits_and_nothing_else([Values] Setup setup)
    {
        await using Instances instances = new(services => AddCache(services, setup));
        (Instance instance, Instance other) = await instances.StartTwoAsync();
        using CircuitStore circuits = new(instance.Cache);
        HybridCacheEntryOptions inMemory = new() { Flags = HybridCacheEntryFlags.DisableDistributedCache };
        await instance.Cache.SetAsync("earlier", "old", inMemory);
        await circuits.PauseAsync("ann");
        await circuits.PauseAsync("bob");
        await instance.Cache.SetAsync("set", "old", inMemory, ["drinks"]);
        await instance.Cache.GetOrCreateAsync("loaded", static _ => ValueTask.FromResult("old"), inMemory);

        await instance.DoubtAsync(Framework.Hybrid, other);

        string?[] left = await Task.WhenAll(((string[])["earlier", "set", "loaded"]).Select(instance.Cache.PeekAsync));
        Assert.That(left, Is.All.Null);
        Assert.That(await circuits.ResumeAsync("ann"), Is.True);
        Assert.That(await circuits.ResumeAsync("ann"), Is.False, "a circuit resumes once");
        await instance.Cache.ReadAsync("loaded", "new");
        Assert.That(await instance.Cache.PeekAsync("loaded"), Is.EqualTo("new"));

        await other.Cache.RemoveByTagAsync("*");
        await instance.CatchUpWithAsync(other);
        Assert.That(await circuits.ResumeAsync("bob"), Is.False, "the application's own removal applies");
    }

    [Test]
    public void Blazor_should_be_recognized_by_its_services()
    {
        ServiceCollection services = new();
        services.AddRazorComponents();
        bool withoutCircuits = BlazorCircuits.AreRegistered(services);
        services.AddRazorComponents().AddInteractiveServerComponents();

        Assert.That((withoutCircuits, BlazorCircuits.AreRegistered(services)), Is.EqualTo((false, true)));
    }

    private static void AddCache(IServiceCollection services, Setup setup)
    {
        IHybridCacheBuilder builder = services.AddHybridCache();

        // One of Blazor's services stands for all. Its real registration would need a web host.
        services.AddSingleton<CircuitHandler, IdleHandler>();
        if (setup == Setup.L2Cache)
        {
            services.AddSingleton<IDistributedCache>(new SecondLevel());
        }
        else if (setup is Setup.InnerDecorator or Setup.DecoratorThatMovesRegistration)
        {
            PassingCache.Decorate(services, movesRegistration: setup == Setup.DecoratorThatMovesRegistration);
        }

        builder.AddNodeGroups();
        if (setup == Setup.OuterDecorator)
        {
            PassingCache.Decorate(services, movesRegistration: false);
        }
    }

    private sealed class IdleHandler : CircuitHandler;

    /// <summary>Calls Blazor's own store of paused circuits, whose types are internal.</summary>
    private sealed class CircuitStore(HybridCache cache) : IDisposable
    {
        private readonly ServiceProvider _services = new ServiceCollection()
            .AddLogging()
            .AddSingleton<IConfiguration>(new ConfigurationBuilder().Build())
            .AddSingleton(WebApplication.CreateEmptyBuilder(new WebApplicationOptions()).Environment)
            .AddSingleton(cache)
            .AddServerSideBlazor().Services
            .BuildServiceProvider();

        public Task PauseAsync(string circuit) => Call(
            "PersistCircuitAsync",
            CreateId(circuit),
            Activator.CreateInstance(Find("PersistedCircuitState")),
            CancellationToken.None);

        /// <returns>Whether the store had the circuit.</returns>
        public async Task<bool> ResumeAsync(string circuit)
        {
            Task restored = Call("RestoreCircuitAsync", CreateId(circuit), CancellationToken.None);
            await restored;
            return restored.GetType().GetProperty("Result")!.GetValue(restored) is not null;
        }

        public void Dispose() => _services.Dispose();

        private static Type Find(string name) =>
            typeof(CircuitOptions).Assembly.GetTypes().Single(type => type.Name == name);

        private static object? CreateId(string circuit) =>
            Activator.CreateInstance(Find("CircuitId"), circuit, circuit);

        private Task Call(string method, params object?[] arguments)
        {
            Type store = Find("ICircuitPersistenceProvider");
            return (Task)store.GetMethod(method)!.Invoke(_services.GetRequiredService(store), arguments)!;
        }
    }
}
