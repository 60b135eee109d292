using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.ComparedApp;

/// <summary>Starts the operations of a load at their times, whether or not earlier ones have ended.</summary>
internal sealed class LoadDriver(ScenarioRun run, Load load)
{
    private static readonly CallOptions s_long = new() { Timeout = TimeSpan.FromMinutes(1) };

    private readonly RpcMethod<int, int> _method = RpcMethod.Create<int, int>($"perform-{load.Name}");
    private readonly Workload _workload = Workload.Factories[load.Operation](run, load);
    private int _unfinished;

    public void Register(IServiceCollection services, Instance instance)
    {
        _workload.Register(services, instance);
        if (load.Origin == Origin.Handler)
        {
            services.AddNodeGroupsHandler(_method, async (INode _, int entry, CancellationToken _) =>
            {
                await WorkAsync(instance, entry);
                return entry;
            });
        }
        else if (load.Origin == Origin.Subscriber)
        {
            services.AddNodeGroupsSubscriber(TopicOf(instance), (INode _, Rumor<int> entry, CancellationToken _) =>
                entry.IsHistory ? Task.CompletedTask : WorkAsync(instance, entry.Value));
        }
    }

    public Task OpenAsync(Instance instance) =>
        run.Scenario.IsIn(load.Group, instance.Member) ? _workload.OpenAsync(instance) : Task.CompletedTask;

    public async Task DriveAsync()
    {
        foreach ((int entry, (double at, int member)) in load.Schedule.Index())
        {
            await run.WaitUntilAsync(at);
            if (run.Scenario.Serves(member, at))
            {
                _unfinished += load.Repeats;
                _ = StartAsync(run.FindInstance(member), entry);
            }
        }
    }

    /// <summary>Counts what has failed, has not ended, or has not arrived.</summary>
    public void Finish()
    {
        run.Measures.Count($"{load.Name}.failed", _unfinished);
        _workload.Finish();
    }

    private Topic<int> TopicOf(Instance instance) => Topic.Create<int>($"perform-{load.Name}-{instance.Member}");

    private async Task StartAsync(Instance instance, int entry)
    {
        if (!instance.RunsThroughout(run.Now, run.Now))
        {
            return;
        }

        await (load.Origin switch
        {
            Origin.Handler =>
                run.Observer.Node.CallAsync(Instance.AddressOf(instance.Member), _method, entry, s_long).AsTask(),
            Origin.Subscriber => run.Observer.Node.All.GossipAsync(TopicOf(instance), entry).AsTask(),
            _ => PerformAsync(instance, entry),
        });
    }

    private async Task WorkAsync(Instance instance, int entry)
    {
        await instance.DelayAsync(load.Work);
        for (int repeat = 0; repeat < load.Repeats; repeat++)
        {
            await PerformAsync(instance, (entry * load.Repeats) + repeat);
        }
    }

    private async Task PerformAsync(Instance instance, int number)
    {
        double start = run.Now;
        Task operation = _workload.PerformAsync(instance, number);
        await operation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!operation.IsCompletedSuccessfully)
        {
            return;
        }

        _unfinished--;
        if (!instance.IsImpaired)
        {
            // A percentile would jump when the share of an impaired target passes it.
            string name = _workload.HasImpairedTarget(number) ? $"{load.Name}.impaired" : load.Name;
            run.Measures.AddTime(name, run.Now - start - _workload.OwnSeconds);
        }
    }
}
