using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Applies the shared settings before hosted services start, and follows them until those have
/// stopped.</summary>
internal sealed class SharedSettingsService(
    IServiceProvider services, SharedSections sections, SharedSettingsProvider provider, BoundOptions options)
    : IHostedLifecycleService, IDisposable
{
    private KeyWatcher? _watcher;
    private Task _following = Task.CompletedTask;

    /// <summary>Waits for the node and its first copy. If the host stops meanwhile, this throws no exception.</summary>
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
            Follow(node.Values.All.Copy, node.Context.Options.TimeProvider);
        }
        catch (OperationCanceledException) when (lifetime?.ApplicationStopping.IsCancellationRequested == true)
        {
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
        _watcher?.Dispose();
        _watcher?.End();
    }

    private void Follow(ValueCopy copy, TimeProvider time)
    {
        string map = SharedConfiguration.Map.Name;
        SettingIntake intake = new(sections, provider, options, copy.Report, time);
        KeyWatcher watcher = _watcher = copy.Watch(map);
        intake.Apply(copy.ReadMap(map));
        _following = Background.Run(async () =>
        {
            while (await watcher.NextAsync(CancellationToken.None).ConfigureAwait(false) is not null)
            {
                intake.Apply(copy.ReadMap(map));
            }
        });
    }
}
