namespace NodeGroups.Trials;

/// <summary>Checks that the instances of the recipe "Workers by key" read each mailbox once.</summary>
internal sealed class WorkersRun(RecipeCluster cluster, Action<FormattableString> report) : IRecipeRun
{
    /// <summary>How long the manual lets a mailbox have two readers, or none, in a cut.</summary>
    private static readonly TimeSpan s_longestInCut = TimeSpan.FromSeconds(20);

    /// <summary>A worker that continues still has its mailboxes open, and may close them only a moment later.</summary>
    private static readonly TimeSpan s_waking = TimeSpan.FromSeconds(1);

    /// <summary>The moment up to which the mailboxes have been checked. Steps leave no time between them out.</summary>
    private DateTimeOffset _checked = DateTimeOffset.UtcNow;

    public Task StartAsync(string? released) => cluster.FormAsync(released, async worker =>
    {
        // One alone is below the recipe's MinimumMembers.
        if (cluster.Running.Length > 1)
        {
            string step = $"{(released is null ? "start" : "upgrade")}, {worker.Name} has started";
            await StepAsync(step, Rule.NeverTwo, () => Task.CompletedTask);
        }
    });

    public async Task DisturbAsync()
    {
        await EndAndReturnAsync("orderly stop", cluster.StopAsync);
        await EndAndReturnAsync("kill -9", worker => worker.KillAsync());

        RecipeInstance frozen = FindBusiest();
        await StepAsync("SIGSTOP", Rule.NeverTwo, () =>
        {
            frozen.Freeze();
            return Task.CompletedTask;
        });
        await StepAsync("SIGCONT", Rule.OneInTheEnd, () =>
        {
            frozen.Continue();
            return cluster.DelayAsync(s_waking);
        });
        await StepAsync("kill -9 of all, and their start", Rule.NeverTwo, cluster.RestartAllAsync);
    }

    public async Task CutAsync(TimeSpan time)
    {
        RecipeInstance alone = FindBusiest();
        string step = $"cut of {(int)time.TotalSeconds} s";
        await StepAsync(step, Rule.OneSoon, () => cluster.CutOffAsync(alone, time), alone);
    }

    public Task RecoverAsync() => StepAsync("end of the cut", Rule.OneSoon, () => Task.CompletedTask);

    /// <summary>Returns the worker that must read each mailbox, as the workers compute it.</summary>
    /// <remarks>That each has one reader does not show that a step is over: it also holds before the work has
    /// moved.</remarks>
    private static Dictionary<string, RecipeInstance> FindOwners(RecipeInstance[] workers)
    {
        Member[] members =
        [
            .. workers.Select((worker, i) => new Member(
                new NodeId(1, (ulong)i), worker.Name, NodeAddress.Parse(worker.Address), MemberStatus.Alive, 0, [])),
        ];
        GroupView view = new(new GroupName("mail"), 1, members);
        return MailboxHistory.Mailboxes.ToDictionary(
            mailbox => mailbox, mailbox => workers.Single(worker => worker.Name == view.FindOwner(mailbox)!.Name));
    }

    /// <summary>Returns the worker with the most mailboxes. Another one may have none to move.</summary>
    private RecipeInstance FindBusiest() =>
        FindOwners(cluster.Running).Values.CountBy(worker => worker).MaxBy(share => share.Value).Key;

    private async Task EndAndReturnAsync(string step, Func<RecipeInstance, Task> end)
    {
        RecipeInstance gone = FindBusiest();
        await StepAsync(step, Rule.NeverTwo, () => end(gone));
        await StepAsync("return", Rule.NeverTwo, () => cluster.StartAsync(gone.Number));
    }

    /// <summary>Does something to the workers, waits until each mailbox is read by its owner alone, and checks the
    /// time until then.</summary>
    private async Task StepAsync(string step, Rule rule, Func<Task> act, RecipeInstance? cutOff = null)
    {
        DateTimeOffset start = DateTimeOffset.UtcNow;
        await act();
        Dictionary<string, RecipeInstance> owners = FindOwners([.. cluster.Running.Where(one => one != cutOff)]);
        MailboxHistory history = new([]);
        await cluster.WaitUntilAsync($"each mailbox to be read by its owner alone ({step})", _ =>
        {
            history = new MailboxHistory(cluster.Instances);
            return Task.FromResult(owners.All(owner => history.ReadersOf(owner.Key).SequenceEqual([owner.Value])));
        });

        DateTimeOffset end = DateTimeOffset.UtcNow;
        double seconds = Math.Max(0, (history.LastChange - start).TotalSeconds);
        TimeSpan gap = history.FindLongest(readers => readers == 0, start, end);
        TimeSpan overlap = history.FindLongest(readers => readers > 1, _checked, end);
        _checked = end;
        string two = overlap == TimeSpan.Zero
            ? "no overlap"
            : FormattableString.Invariant($"two readers for {overlap.TotalSeconds:0.000} s");
        report($"{step}: work had moved after {seconds:0.00} s; no reader for {gap.TotalSeconds:0.00} s; {two}");

        if (rule == Rule.NeverTwo && overlap > TimeSpan.Zero)
        {
            throw new RecipeFailedException($"A mailbox had two readers ({step}).");
        }

        if (rule == Rule.OneSoon && (overlap > s_longestInCut || gap > s_longestInCut))
        {
            throw new RecipeFailedException($"A mailbox had two readers, or none, for more than 20 s ({step}).");
        }
    }

    /// <summary>What must hold for the readers of each mailbox during a step.</summary>
    private enum Rule
    {
        NeverTwo,
        OneSoon,
        OneInTheEnd,
    }
}
