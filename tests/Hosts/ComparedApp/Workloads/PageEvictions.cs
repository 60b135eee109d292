using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.ComparedApp;

internal sealed class PageEvictions(ScenarioRun run, Load load) : Changes(run, load)
{
    public override void Register(IServiceCollection services, Instance instance) =>
        services.AddNodeGroupsOutputCache();

    protected override async Task CopyAsync(Instance instance, string key) =>
        await instance.Get<IOutputCacheStore>().SetAsync(key, [1], [key], TimeSpan.FromHours(1), default);

    protected override async Task ChangeAsync(Instance instance, string key) =>
        await instance.Get<IOutputCacheStore>().EvictByTagAsync(key, default);

    protected override async Task<bool> SeesChangeAsync(Instance instance, string key) =>
        await instance.Get<IOutputCacheStore>().GetAsync(key, default) is null;
}
