using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Caching.Tests;

/// <summary>Which levels the values of a script are in.</summary>
internal enum Layout
{
    MemoryOnly,

    /// <summary>There is a second level, and the options of each call decide.</summary>
    ByOptions,
    BothLevels,
}

/// <summary>One call of an application, on one of three instances. It returns what the application sees.</summary>
internal sealed record Step(string Text, int Instance, Func<Twin, IServiceProvider, Task<object?>> Run);

/// <summary>An entry. It has the same tags in all calls, and an instance that stores it if no second level does.
/// </summary>
internal sealed record Item(string Key, string[] Tags, int Home);

/// <summary>Makes the calls of one seed.</summary>
internal abstract class Script(int seed)
{
    private static readonly string s_longTag = new('t', 400);
    private static readonly string s_large = new('.', 100_000);

    private static readonly Item[] s_items =
    [
        new("tea", ["drinks"], 0), new("soup", [s_longTag, "drinks", "föod"], 1),
        new("bread", ["föod"], 2), new("salt", [], 1),
    ];

    private static readonly Item[] s_oddItems =
    [
        new(null!, [], 0), new("", [], 1), new(" ", [], 2), new("a\nb", [], 0), new(new string('k', 2000), [], 1),
        new("null-tag", [null!], 2), new("empty-tag", [""], 0), new("no-tags", null!, 1),
    ];

    private int _values;

    public abstract Framework Framework { get; }

    public Layout Layout { get; } = (Layout)Math.Min(seed % 4, (int)Layout.BothLevels);

    public bool UsesBuffers { get; } = seed / 4 % 2 == 0;

    protected Random Random { get; } = new(seed);

    protected bool IsShared => IntendedDifferences.SharesAllValues(Layout);

    protected int AnyInstance => Random.Next(3);

    public abstract void Register(IServiceCollection services, Twin twin);

    /// <summary>Returns random calls, and then a look at each entry.</summary>
    public Step[] CreateSteps() => [.. Enumerable.Range(0, 30).Select(_ => CreateStep()), .. s_items.Select(LookUp)];

    /// <summary>Makes a step of a call that has no result.</summary>
    protected static Step Do<TCache>(string text, int instance, Func<TCache, ValueTask> call)
        where TCache : notnull => new(text, instance, async (_, services) =>
        {
            await call(services.GetRequiredService<TCache>());
            return "done";
        });

    protected abstract Step Call(Item item);

    /// <summary>Reads an entry without filling it.</summary>
    protected abstract Step LookUp(Item item);

    /// <summary>Makes a change while a factory for an entry runs.</summary>
    protected abstract Step ChangeDuringFactory(Item filled, Item changed);

    /// <summary>Sets an entry with the default options.</summary>
    protected abstract Step Set(Item item);

    protected bool OneIn(int chances) => Random.Next(chances) == 0;

    protected T Choose<T>(params T[] choices) => choices[Random.Next(choices.Length)];

    protected int InstanceFor(Item item) => IsShared ? AnyInstance : item.Home;

    protected string DrawValue() => $"value{++_values}{(OneIn(60) ? s_large : "")}";

    /// <summary>FusionCache reserves the tag "*" for its <c>Clear</c>.</summary>
    protected string DrawTag() =>
        Choose("drinks", "föod", Choose(s_longTag, Framework == Framework.Hybrid ? "*" : "unused", "", null!));

    protected CancellationToken DrawToken() => new(canceled: OneIn(10));

    private Step CreateStep()
    {
        Item item = Choose(s_items);
        return Random.Next(20) switch
        {
            0 when IsShared => new Step("a doubt", AnyInstance, static (twin, services) => twin.DoubtAsync(services)),
            1 when IsShared => new Step("a restart", AnyInstance, static (twin, services) => twin.RestartAsync(services)),
            < 3 when !IsShared => Call(Choose(s_oddItems)),
            3 or 4 => ChangeDuringFactory(item, Choose(item, Choose(s_items))),
            5 when Layout != Layout.MemoryOnly => SetDuringLookUp(new Item($"job{_values}", [], item.Home)),
            < 10 => LookUp(item),
            _ => Call(item),
        };
    }

    /// <summary>Polls for a new entry, which is set while the answer of the second level is on its way.</summary>
    private Step SetDuringLookUp(Item item)
    {
        (Step poll, Step set) = (LookUp(item), Set(item));
        return new Step($"{poll.Text} around {set.Text}", poll.Instance, async (twin, _) =>
        {
            Gate answer = new();
            twin.SecondLevel.AfterRead = _ => answer.PassOnceAsync();
            Task<string> polling = twin.StartAsync(poll);
            twin.SecondLevel.AfterRead = static _ => Task.CompletedTask;
            await twin.RunAsync(set);
            answer.Open();
            return $"{await polling}, then {await twin.RunAsync(poll)}";
        });
    }
}
