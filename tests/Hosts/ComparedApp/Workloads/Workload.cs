using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.ComparedApp;

/// <summary>The use of one capability by all instances, as the manual teaches it.</summary>
internal abstract class Workload(ScenarioRun run, Load load)
{
    public static Dictionary<Operation, Func<ScenarioRun, Load, Workload>> Factories { get; } = new()
    {
        [Operation.Message] = static (run, load) => new Messages(run, load),
        [Operation.GossipedCall] = static (run, load) => new GossipedCalls(run, load),
        [Operation.Call] = static (run, load) => new Calls(run, load),
        [Operation.CallAny] = static (run, load) => new Calls(run, load),
        [Operation.CallAll] = static (run, load) => new Calls(run, load),
        [Operation.CallOwner] = static (run, load) => new Calls(run, load),
        [Operation.Callback] = static (run, load) => new Callbacks(run, load),
        [Operation.Channel] = static (run, load) => new ChannelMessages(run, load),
        [Operation.Hub] = static (run, load) => new HubMessages(run, load),
        [Operation.SharedValue] = static (run, load) => new ValueChanges(run, load),
        [Operation.OwnedWork] = static (run, load) => new OwnedKeys(run, load),
        [Operation.DistributedCache] = static (run, load) => new CacheWrites(run, load),
        [Operation.HybridCache] = static (run, load) => new HybridRemovals(run, load),
        [Operation.OutputCache] = static (run, load) => new PageEvictions(run, load),
        [Operation.RateLimit] = static (run, load) => new LimitedRequests(run, load),
        [Operation.Discovery] = static (run, load) => new Lookups(run, load),
    };

    /// <summary>Gets the part of an operation's time that the application's own code takes.</summary>
    public virtual double OwnSeconds => 0;

    protected ScenarioRun Run => run;

    protected Load Load => load;

    public virtual void Register(IServiceCollection services, Instance instance)
    {
    }

    /// <summary>Prepares an instance in the load's group, before it counts as ready.</summary>
    public virtual Task OpenAsync(Instance instance) => Task.CompletedTask;

    /// <summary>Performs the operation with a number. It fails by throwing.</summary>
    public abstract Task PerformAsync(Instance instance, int number);

    public virtual bool HasImpairedTarget(int number) => false;

    /// <summary>Counts what can only be known at the end.</summary>
    public virtual void Finish()
    {
    }

    protected void Count(string measure, double amount = 1) => run.Measures.Count($"{load.Name}.{measure}", amount);

    /// <summary>Returns the member that an operation addresses, or on which its result is checked.</summary>
    protected int FindTarget(int number) => number % run.Scenario.SizeOf(load.Group);
}
