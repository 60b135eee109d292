namespace NodeGroups.Trials;

/// <summary>For stress cases: real nodes whose group holds publishers back while a subscription is behind.</summary>
internal static class HeldGroups
{
    /// <summary>Gets how long a publication or call may take before the case fails. A node that is well needs
    /// milliseconds.</summary>
    public static TimeSpan Patience { get; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets options of a subscription that is behind when three messages wait.</summary>
    public static SubscriptionOptions SmallBuffer { get; } = new() { BufferLimit = 4 };

    /// <summary>Starts a node, which joins the group.</summary>
    public static async Task<(Node Node, IGroup Group)> StartAsync(Node? seed = null)
    {
        NodeOptions options = NodeOptions.Local();
        if (seed is not null)
        {
            options.Seeds.Add(seed.Address);
        }

        Node node = await Node.StartAsync(options);
        GroupOptions held = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };
        return (node, await node.JoinAsync("held", held));
    }

    /// <summary>Runs all at once until each has ended or was cancelled. One that fails ends the case.</summary>
    public static async Task RunAllAsync(params Func<Task>[] work)
    {
        await foreach (Task task in Task.WhenEach(work.Select(Task.Run)))
        {
            try
            {
                await task;
            }
            catch (OperationCanceledException)
            {
                // The case's time is over.
            }
        }
    }

    /// <summary>Publishes a message.</summary>
    /// <exception cref="StressFailedException">It was held back longer than <see cref="Patience"/>.</exception>
    public static async Task PublishAsync(
        IGroup group, Topic<int> topic, int value, CancellationToken cancellationToken)
    {
        try
        {
            await group.GossipAsync(topic, value, cancellationToken).AsTask().WaitAsync(Patience, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new StressFailedException($"a publication has waited for {Patience.TotalSeconds} s.");
        }
    }
}
