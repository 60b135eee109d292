using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>A part of the campaign's application. It uses one capability of the library, and reports to the referee
/// where that breaks a promise of the manual.</summary>
internal abstract class Workload(IServiceProvider services) : BackgroundService
{
    private readonly WorkGroup _work = services.GetRequiredService<WorkGroup>();

    public INode Node { get; } = services.GetRequiredService<INode>();

    public IGroup Group => _work.Group;

    protected Referee Referee { get; } = services.GetRequiredService<Referee>();

    protected TimeProvider Clock { get; } = services.GetRequiredService<TimeProvider>();

    protected TimeSpan Now => Referee.Cluster.Elapsed;

    /// <summary>Registers handlers and services, before the node joins the group.</summary>
    public virtual void Register()
    {
    }

    /// <summary>Repeats an action at the referee's pace.</summary>
    protected async Task RepeatAsync(Func<CancellationToken, Task> action, CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(Referee.DrawPace(), Clock, stopping);
            await action(stopping);
        }
    }

    /// <summary>Runs several loops, and ends as the first of them does.</summary>
    protected static async Task RunAllAsync(params Task[] loops) => await await Task.WhenAny(loops);

    protected void Report(string violation) => Referee.Report($"On {Node.Name}: {violation}");
}
