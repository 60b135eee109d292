using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>
/// Applies the cluster's shared settings to the configuration before hosted services start, and keeps them up to date
/// until those services have stopped.
/// </summary>
internal sealed class SharedSettingsService(
    IServiceProvider services,
    SharedSections sections,
    SharedSettingsProvider provider,
    Func<SettingValidation> createValidation) : NodeLifecycleService(services, "AddSharedConfiguration"), IDisposable
{
    private readonly IHostEnvironment? _environment = services.GetService<IHostEnvironment>();

    [SuppressMessage("Usage", "CA2213", Justification = "It has no timer, and the loops that are ending use it.")]
    private readonly CancellationTokenSource _ended = new();
    private KeyWatcher[] _watchers = [];
    private Task _following = Task.CompletedTask;

    /// <summary>Waits for a running reload, which uses the service provider, before the provider is disposed.</summary>
    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        Dispose();
        await _following.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        _ended.Cancel();
        foreach (KeyWatcher watcher in _watchers)
        {
            watcher.Dispose();
            watcher.End();
        }
    }

    protected override async Task OnNodeStartedAsync(CancellationToken cancellationToken)
    {
        Node node = Starter.Shared.Running;
        await node.Values.All.WaitForFirstCopyAsync(cancellationToken).ConfigureAwait(false);
        Follow(node.Context, node.Values.All);
    }

    private void Follow(NodeContext context, GroupValues all)
    {
        FallbackKeeper fallbacks = new(context, all, _environment?.ApplicationName ?? "");
        SettingApplier applier =
            new(sections, provider, createValidation, all.Copy, fallbacks, context.Options.TimeProvider);
        _watchers = [all.Copy.Watch(SharedConfiguration.Map.Name), all.Copy.Watch(SettingFallback.Map)];
        applier.CatchUp();

        SettingWatcher follower = new(applier, sections);
        SettingMethods.Register(context, all.Copy.Report, follower);
        _following = Background.Run(() => follower.FollowAsync(_watchers, context.Loops, _ended.Token));
    }
}
