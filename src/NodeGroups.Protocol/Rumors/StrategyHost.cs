using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Calls a group's gossip strategy. It catches and reports the strategy's exceptions, so that they do not stop
/// the node.</summary>
internal sealed class StrategyHost(GossipContext context, GroupEffects effects)
{
    private IGossipStrategy _strategy = null!;

    public GroupGossipOptions Options => context.Options;

    /// <summary>Gets whether the strategy is an <see cref="IRepeatsCopies"/>.</summary>
    public bool RepeatsCopies => _strategy is IRepeatsCopies;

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
            effects.ReportFailure(
                options.Strategy,
                exception,
                "the callback that creates the strategy threw or returned null, so this node will use push instead.");
            _strategy = GossipStrategies.Push().Create();
        }
    }

    /// <summary>Discards the strategy's state.</summary>
    public void Stop() => context.Reset(context.Options);

    /// <summary>Notifies the strategy of a new rumor.</summary>
    /// <param name="rumor">The rumor.</param>
    /// <param name="now">The time.</param>
    /// <param name="count">The number of consecutive rumors that it represents, of which it is the last.</param>
    /// <remarks>This and <see cref="OnMessage"/> run for each copy of a rumor, too often for a delegate.</remarks>
    public void OnRumor(in RumorHeader rumor, MonotonicTime now, int count = 1)
    {
        try
        {
            context.Begin(now, count);
            _strategy.OnRumor(rumor, context);
        }
        catch (Exception exception)
        {
            effects.ReportFailure(Options.Strategy, exception);
        }

        context.End();
    }

    /// <summary>Notifies the strategy of consecutive new rumors; see <see cref="IRunAware"/>.</summary>
    /// <param name="first">The first rumor, without the size of its payload.</param>
    /// <param name="stored">All of them.</param>
    /// <param name="now">The time.</param>
    public void OnRumors(in RumorHeader first, in RunPart stored, MonotonicTime now)
    {
        for (int done = 0; done < stored.Count;)
        {
            int alike = CountAlike(Skip(first, done), stored.Count - done, now);
            done += alike;
            OnRumor(Skip(first, done - 1) with { PayloadBytes = stored[done - 1].Bytes }, now, alike);
        }
    }

    /// <summary>Notifies the strategy of consecutive duplicates; see <see cref="IRunAware"/>.</summary>
    /// <param name="first">The first rumor.</param>
    /// <param name="count">The number of rumors.</param>
    /// <param name="hasStates">Whether the strategy may have stored something with one of them.</param>
    /// <param name="now">The time.</param>
    public void OnDuplicates(in RumorHeader first, int count, bool hasStates, MonotonicTime now)
    {
        GossipMessage payload = new(GossipMessageKind.Payload, first.Id, first.Hops, first.IsRepair ? 1UL : 0);
        for (int done = 0; done < count;)
        {
            done += hasStates ? 1 : CountAlike(Skip(first, done), count - done, now);
            OnMessage(first.From, payload with { Rumor = Skip(first, done - 1).Id, Route = first.Route }, now);
        }
    }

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

        context.End();
    }

    /// <summary>Gives a new instance the present view, in which every member is new to it.</summary>
    public void OnFirstView(GroupView view, MonotonicTime now) =>
        OnViewChanged(new GroupViewChange(view, view.Members, [], []), now);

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

    private static RumorHeader Skip(in RumorHeader rumor, int count) =>
        rumor with { Id = rumor.Id with { Sequence = rumor.Id.Sequence + (ulong)count } };

    private int CountAlike(in RumorHeader first, int count, MonotonicTime now) =>
        count > 1 && !first.IsRepair && _strategy is IRunAware runs ? runs.CountAlike(first, count, Begin(now)) : 1;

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

        context.End();
    }
}
