using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>What a new node fetches, from whom, and in which order. The steps are the same at every size.</summary>
/// <remarks>A partner is a member that <see cref="GroupPartners"/> chooses. Right after the admission, that is usually
/// the seed node, because the connection to it is open.</remarks>
internal static class NodeJoin
{
    /// <summary>Takes a node that runs through its join. It waits for steps 1 and 4, and starts the others.</summary>
    /// <returns>Step 2. The start waits for it, too, but not under <see cref="NodeOptions.JoinTimeout"/>: it runs the application's
    /// set-up functions, and must not fail a node that has joined.</returns>
    public static async Task<Task> RunAsync(Node node, MemberWait members, CancellationToken cancellationToken)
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
            "checking its address",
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
    public static async Task WaitAsync(Task joining, NodeContext context, CancellationToken cancellationToken)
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
}
