using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;

namespace NodeGroups.Caching.Tests;

/// <summary>The virtual members of HybridCache, of which each version can add some.</summary>
internal sealed class VirtualMemberTests
{
    [Test]
    public async Task Wrapper_should_override_each_member_that_does_more_than_call_another()
    {
        await using Instances instances = new(Framework.Hybrid);

        // These turn a span into a string, or a list into single calls.
        IEnumerable<MethodInfo> inherited =
            from method in instances.Create().Cache.GetType().GetMethods()
            where method.IsVirtual && method.DeclaringType == typeof(HybridCache)
            let first = method.GetParameters().FirstOrDefault()?.ParameterType
            where (method.Name, first) != (nameof(HybridCache.GetOrCreateAsync), typeof(ReadOnlySpan<char>))
                && (method.Name, first) != (nameof(HybridCache.RemoveAsync), typeof(IEnumerable<string>))
                && (method.Name, first) != (nameof(HybridCache.RemoveByTagAsync), typeof(IEnumerable<string>))
            select method;

        Assert.That(inherited, RuntimeFeature.IsDynamicCodeSupported ? Is.Empty : Has.One.Items);
    }
#if ENTRY_CONTEXT

    [Test]
    public async Task Fill_with_a_context_should_publish_nothing()
    {
        await using Instances instances = new(Framework.Hybrid);
        (Instance one, Instance other) = await instances.StartTwoAsync();

        await FillAsync(one, Task.FromResult("first"));
        await FillAsync(other, Task.FromResult("second"));
        await one.CatchUpWithAsync(other);

        Assert.That(await FillAsync(one, Task.FromResult("third")), Is.EqualTo("first"));
    }

    [Test]
    public async Task Removal_during_a_fill_with_a_context_should_leave_no_old_value()
    {
        await using Instances instances = new(Framework.Hybrid, new SecondLevel());
        Instance instance = await instances.StartAsync();
        TaskCompletionSource<string> query = new();
        Task<string> reading = FillAsync(instance, query.Task);

        await instance.Cache.RemoveAsync("tea");
        query.SetResult("old");

        Assert.That(await reading, Is.EqualTo("old"));
        Assert.That(await instance.Cache.PeekAsync("tea"), Is.Null);
    }

    private static async Task<string> FillAsync(Instance instance, Task<string> query) =>
        await instance.Cache.GetOrCreateAsync("tea", async (context, _) =>
        {
            context.Expiration = TimeSpan.FromHours(1);
            return await query;
        });
#endif
}
