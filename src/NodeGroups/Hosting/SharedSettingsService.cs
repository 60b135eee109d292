using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Applies the shared settings before hosted services start, and follows them until those have
/// stopped.</summary>
internal sealed class SharedSettingsService(
    IServiceProvider services,
    SharedSections sections,
    SharedSettingsProvider provider,
    Func<SettingTrial> createTrial) : IHostedLifecycleService, IDisposable
{
    [SuppressMessage("Usage", "CA2213", Justification = "It has no timer, and the loops that are ending use it.")]
    private readonly CancellationTokenSource _ended = new();
    private KeyWatcher[] _watchers = [];
    private Task _following = Task.CompletedTask;

    /// <summary>Waits for the node and its first copy. If the host stops meanwhile, its start ends here.</summary>
    /// <exception cref="InvalidOperationException">The application has no node.</exception>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        NodeStarter starter = services.GetService<NodeStarter>() ?? throw new InvalidOperationException(
            "AddSharedConfiguration needs a node. Call builder.Services.AddNodeGroups(...), before or after it.");
        IHostApplicationLifetime? lifetime = services.GetService<IHostApplicationLifetime>();
        try
        {
            await starter.StartAsync(cancellationToken).ConfigureAwait(false);
            Node node = (Node)starter.Running;
            await node.Values.All.WaitForFirstCopyAsync(cancellationToken).ConfigureAwait(false);
            Follow(node.Context, node.Values.All);
        }
        catch (OperationCanceledException) when (lifetime?.ApplicationStopping.IsCancellationRequested == true)
        {
            await services.GetRequiredService<AbandonedStart>().AbandonAsync().ConfigureAwait(false);
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Lets a reload end before the container, whose services it uses, is disposed.</summary>
    public async Task StoppedAsync(CancellationToken cancellationToken)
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

    private void Follow(NodeContext context, GroupValues all)
    {
        FallbackKeeper fallbacks = new(context, all, services.GetService<IHostEnvironment>()?.ApplicationName ?? "");
        SettingIntake intake = new(sections, provider, createTrial, all.Copy, fallbacks, context.Options.TimeProvider);
        _watchers = [all.Copy.Watch(SharedConfiguration.Map.Name), all.Copy.Watch(SettingFallback.Map)];
        intake.CatchUp();

        SettingFollower follower = new(intake, sections);
        SettingMethods.Register(context, all.Copy.Report, follower);
        _following = Background.Run(() => follower.FollowAsync(_watchers, context.Loops, _ended.Token));
    }
}
