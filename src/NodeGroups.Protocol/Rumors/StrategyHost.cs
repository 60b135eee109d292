using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Runs a group's strategy. What it throws is reported and skipped.</summary>
internal sealed class StrategyHost(GossipContext context, GroupEffects effects)
{
    private IGossipStrategy _strategy = null!;

    /// <summary>Gets the group's options.</summary>
    public GroupGossipOptions Options => context.Options;

    /// <summary>Gets the number of timers that the strategy has set.</summary>
    public int TimerCount => context.Timers.Count;

    /// <summary>Gets when <see cref="Advance"/> is due.</summary>
    public MonotonicTime Next => MonotonicTime.Min(context.NextRound, context.Timers.Next);

    /// <summary>Replaces the strategy by a new instance, which starts without state of the former one.</summary>
    public void Configure(GroupGossipOptions options)
    {
        context.Reset(options);
        try
        {
            _strategy = options.Strategy.Create();
        }
        catch (Exception exception)
        {
            effects.ReportFailure(options.Strategy, exception);
            _strategy = GossipStrategies.Push().Create();
        }
    }

    /// <summary>Discards the strategy's state.</summary>
    public void Stop() => context.Reset(context.Options);

    /// <summary>Passes on a rumor that is new here.</summary>
    /// <remarks>This and <see cref="OnMessage"/> run for each copy of a rumor, too often for a delegate.</remarks>
    public void OnRumor(in RumorHeader rumor, MonotonicTime now)
    {
        try
        {
            _strategy.OnRumor(rumor, Begin(now));
        }
        catch (Exception exception)
        {
            effects.ReportFailure(Options.Strategy, exception);
        }
    }

    /// <summary>Passes on a message.</summary>
    public void OnMessage(NodeId from, in GossipMessage message, MonotonicTime now)
    {
        try
        {
            _strategy.OnMessage(from, message, Begin(now));
        }
        catch (Exception exception)
        {
            effects.ReportFailure(Options.Strategy, exception);
        }
    }

    /// <summary>Passes on a change of the view.</summary>
    public void OnViewChanged(GroupViewChange change, MonotonicTime now) =>
        Run(static (strategy, change, context) => strategy.OnViewChanged(change, context), change, now);

    /// <summary>Runs the round and the timers that are due.</summary>
    public void Advance(MonotonicTime now)
    {
        if (context.NextRound <= now)
        {
            context.NextRound = MonotonicTime.Never;
            Run(static (strategy, _, context) => strategy.OnRound(context), 0, now);
        }

        for (int i = 0; i < TimerQueue.Limit && context.Timers.TryTake(now, out RumorId rumor); i++)
        {
            OnMessage(context.Self, new GossipMessage(GossipMessageKind.Timer, rumor), now);
        }
    }

    private GossipContext Begin(MonotonicTime now)
    {
        context.Begin(now);
        return context;
    }

    private void Run<T>(Action<IGossipStrategy, T, IGossipContext> call, in T input, MonotonicTime now)
    {
        try
        {
            call(_strategy, input, Begin(now));
        }
        catch (Exception exception)
        {
            effects.ReportFailure(context.Options.Strategy, exception);
        }
    }
}
