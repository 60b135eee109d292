using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Campaign;

/// <summary>The use of one capability by one process, as the manual teaches it. It reports to the referee where that breaks a
/// promise of the manual.</summary>
/// <remarks>Each class that derives from this one is crossed with every <see cref="Incident"/>. To register something in each
/// process, give it a method <c>public static void AddTo(IHostApplicationBuilder host, Shop shop)</c>.</remarks>
internal abstract class Workload(IServiceProvider services)
{
    public INode Node { get; } = services.GetRequiredService<INode>();

    /// <summary>Gets or sets its process, which sets it.</summary>
    public ShopInstance Instance { get; set; } = null!;

    protected Shop Shop { get; } = services.GetRequiredService<Shop>();

    protected TimeProvider Clock { get; } = services.GetRequiredService<TimeProvider>();

    protected Referee Referee => Shop.Referee;

    protected Ward Ward => Shop.Ward;

    protected TimeSpan Now => Shop.Now;

    /// <summary>Does what has to precede the first request.</summary>
    public virtual Task OpenAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Does what continues without requests, such as reading.</summary>
    public virtual Task RunAsync(CancellationToken stopping) => Task.CompletedTask;

    /// <summary>Serves a request. They come at random, and in the first and the last moment of a process.</summary>
    public virtual Task ServeAsync() => Task.CompletedTask;

    /// <summary>Sends from within a handler or a subscriber of <see cref="FollowUpWorkload"/>, also while the node stops.</summary>
    public virtual Task FollowUpAsync() => ServeAsync();

    /// <summary>Checks this process: when it is ready, when it stops, and at rest.</summary>
    public virtual void Check()
    {
    }

    /// <summary>Records that a process was killed, which may be this one.</summary>
    public virtual void OnKilled(NodeId killed)
    {
    }

    /// <summary>Waits until work completes in the cluster, although one instance keeps failing.</summary>
    public virtual Task AwaitProgressAsync(string trouble) => Task.CompletedTask;

    /// <summary>Returns how this process has not yet recovered from the incidents; null if it has.</summary>
    public virtual Task<string?> FindTroubleAsync() => Task.FromResult<string?>(null);

    /// <summary>Checks all instances together, when there has been no incident and no request for a while.</summary>
    public virtual Task CheckAllAsync() => Task.CompletedTask;

    /// <summary>Runs several loops, and ends as the first of them does.</summary>
    protected static async Task RunAllAsync(params Task[] loops) => await await Task.WhenAny(loops);

    /// <summary>Repeats an action at the referee's pace.</summary>
    protected async Task RepeatAsync(Func<CancellationToken, Task> action, CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(Referee.DrawPace(), Clock, stopping);
            await action(stopping);
        }
    }

    protected void Report(string violation) => Referee.Report($"On {Node.Name}: {violation}");
}
