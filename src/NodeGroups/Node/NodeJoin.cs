using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>What a new node fetches, from whom, and in which order. The steps are the same at every size.</summary>
/// <remarks>A partner is a member that <see cref="GroupPartners"/> chooses. Right after the admission, that is usually
/// the seed node, because the connection to it is open.</remarks>
internal static class NodeJoin
{
    /// <summary>Runs a new node, and waits until it has joined.</summary>
    /// <exception cref="JoinFailedException">It has not joined in time.</exception>
    public static async Task JoinAsync(
        Node node, NodeOptions options, StartPlan plan, SeedFinder seeds, CancellationToken cancellationToken)
    {
        NodeAddress listensAt = node.Context.Transport.LocalAddress;
        NodeLog.Started(node.Context.Logger, listensAt, options.ClusterId);
        if (node.Address != listensAt)
        {
            NodeLog.Advertised(node.Context.Logger, node.Address);
        }

        // No error: a node that stays alone works like this, and so does a transport that ignores ports.
        if (node.Address.Port == 0)
        {
            NodeLog.AddressIncomplete(node.Context.Logger, listensAt.IsNone ? "host and no port" : "port");
        }

        await CheckSeedAsync(node, options).ConfigureAwait(false);
        node.Run(plan.Created);
        if (seeds.IsNeeded)
        {
            // Not from the search itself, which may get no thread before this node would start alone.
            node.Runtime.Post(new ReportSeedLookUp(IsComplete: false, Listed: []));
            node.Context.Loops.StartOnce(
                SeedFinder.Work, () => seeds.RunAsync(() => node.Runtime.Joined.Task.IsCompleted, node.Runtime.Stopped));
        }

        MemberWait members = new(node.Context, options.MinimumMembers);
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            Task<Task> joining = RunAsync(node, members, over.Token);
            await WaitAsync(joining, node.Context, cancellationToken).ConfigureAwait(false);
            Task caughtUp = await joining.ConfigureAwait(false);
            await caughtUp.WaitAsync(cancellationToken).ConfigureAwait(false);
            node.HasStarted = true;
        }
        catch (TimeoutException)
        {
            throw Explain(node, options, seeds, members, options.JoinTimeout + node.Runtime.Machine.TimeInQueue);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            JoinFailedException reason = Explain(node, options, seeds, members, node.Runtime.Uptime);
            throw new OperationCanceledException(
                $"The node's startup was cancelled. {reason.Message}", reason, cancellationToken);
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Takes a node that runs through its join. It waits for steps 1 and 4, and starts the others.</summary>
    /// <returns>Step 2. The start waits for it, too, but not under <see cref="NodeOptions.JoinTimeout"/>: it runs the application's
    /// set-up functions, and must not fail a node that has joined.</returns>
    private static async Task<Task> RunAsync(Node node, MemberWait members, CancellationToken cancellationToken)
    {
        // 1. The members, from the seed node that admits this one. With its first view, the machine also starts to
        //    fetch the messages of the last minute from a connected member: see GroupRepair.OnViewChanged.
        await node.Runtime.Joined.Task.WaitAsync(cancellationToken).ConfigureAwait(false);

        // 2. The services and schedules, from a partner.
        Task caughtUp = WaitForLedgerAsync(node);

        // 3. The proof that others can reach this node's address, from a partner that dials back.
        if (node.Context.Transport is TcpTransport)
        {
            node.Context.Loops.StartOnce(
            "checking the node's address",
            () => new AddressCheck(node.Context).RunAsync(AddressCheck.PausesFor(node.Address)));
        }

        // 4. The confirmation that they see this node, from as many members as MinimumMembers demands.
        await members.RunAsync(cancellationToken).ConfigureAwait(false);

        // 5. The values and the members' tags, from a partner, while this node's tags go to the seed node. Not earlier:
        //    a node that is alone takes its own values for complete.
        node.Values.OnJoined();
        return caughtUp;
    }

    /// <summary>Waits for a join for <see cref="NodeOptions.JoinTimeout"/>. The time in a seed node's queue does not
    /// count.</summary>
    /// <exception cref="TimeoutException">The time is over.</exception>
    private static async Task WaitAsync(Task joining, NodeContext context, CancellationToken cancellationToken)
    {
        TimeSpan limit = context.Options.JoinTimeout;
        TimeSpan credited = TimeSpan.Zero;
        while (true)
        {
            try
            {
                await joining.WaitAsync(limit, context.Options.TimeProvider, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (TimeoutException) when (context.Runtime.Machine.TimeInQueue > credited)
            {
                limit = context.Runtime.Machine.TimeInQueue - credited;
                credited += limit;
            }
        }
    }

    /// <remarks>The limit follows the platform's clock, because the application's may stand still.</remarks>
    private static async Task WaitForLedgerAsync(Node node) =>
        await node.Ledgers.StartAsync().WaitAsync(LedgerKeeper.CatchUpTimeout, node.Runtime.Platform.Clock)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Stops the start if another node has this one's address and is its seed node: it would pass for this
    /// node itself, which would then start a cluster of its own.</summary>
    /// <exception cref="JoinFailedException">Another node answers at the address.</exception>
    private static async Task CheckSeedAsync(Node node, NodeOptions options)
    {
        if (node.Address != node.Context.Transport.LocalAddress && options.Seeds.Contains(node.Address)
            && node.Context.Transport is IInspectableTransport transport
            && await transport.QueryAsync(node.Address).ConfigureAwait(false) is { IsNone: false } other
            && other != node.Id)
        {
            const string problem = "this node advertises that address, but another node responds there.";
            throw new JoinFailedException([new SeedFailure(node.Address, problem)], node.Runtime.Uptime);
        }
    }

    private static JoinFailedException Explain(
        Node node, NodeOptions options, SeedFinder seeds, MemberWait members, TimeSpan elapsed)
    {
        IEnumerable<(NodeAddress Address, string? Problem)> problems =
            seeds.Seeds.Select(seed => (seed, node.Context.DialProblems.Find(seed)));
        return node.Runtime.Joined.Task.IsCompletedSuccessfully && options.MinimumMembers > 1
            ? JoinFailedException.TooFewMembers(
                members.Found,
                options.MinimumMembers,
                [.. problems.Where(static seed => seed.Problem is not (null or IInspectableTransport.IsThisNode))
                    .Select(static seed => new SeedFailure(seed.Address, seed.Problem!))],
                elapsed)
            : JoinFailedException.NotJoined(
                [.. seeds.Problems],
                [.. problems.Select(static seed =>
                    new SeedFailure(seed.Address, seed.Problem ?? "it has not responded yet."))],
                elapsed);
    }
}
