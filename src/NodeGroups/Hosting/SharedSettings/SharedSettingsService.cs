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
    Func<List<OptionsFailure>> trial) : IHostedLifecycleService, IDisposable
{
    /// <summary>Bounds a tool's wait for the outcome of its write: a listener of the application can hang.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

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

    /// <summary>Waits until the application has dealt with a key's present entry, and returns why it does not apply;
    /// null if it does.</summary>
    private static async Task<string?> ExplainAsync(ValueCopy copy, Batch batch, EntryKey key)
    {
        while (!batch.Outcome.Covers(key.Key, copy.Find(key)))
        {
            batch = await batch.Next.Task.ConfigureAwait(false);
        }

        return batch.Outcome.Explain(key.Key);
    }

    private void Follow(ValueCopy copy, TimeProvider time)
    {
        string map = SharedConfiguration.Map.Name;
        SettingIntake intake = new(sections, provider, trial, copy.Report, time);
        KeyWatcher watcher = _watcher = copy.Watch(map);
        Batch latest = new(intake.Apply(copy.ReadMap(map)));
        copy.Report.ExplainSetting = async (key, cancellationToken) =>
        {
            try
            {
                return key.Map != map ? null : await ExplainAsync(copy, Volatile.Read(ref latest), key)
                    .WaitAsync(s_patience, time, cancellationToken).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                return "The application has not applied the change yet. See its log.";
            }
        };
        _following = Background.Run(async () =>
        {
            while (await watcher.NextAsync(CancellationToken.None).ConfigureAwait(false) is not null)
            {
                Batch next = new(intake.Apply(copy.ReadMap(map)));
                Interlocked.Exchange(ref latest, next).Next.SetResult(next);
            }
        });
    }

    private sealed record Batch(SettingOutcome Outcome)
    {
        public TaskCompletionSource<Batch> Next { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
