namespace NodeGroups;

/// <summary>Thrown if a node could not join in time: no seed node responded, there are fewer members than
/// <see cref="NodeOptions.MinimumMembers"/>, or the seeds folder shows a running node that it cannot join.</summary>
public sealed class JoinFailedException : Exception
{
    /// <summary>Creates an exception.</summary>
    public JoinFailedException()
        : this("No seed node responded in time.")
    {
    }

    /// <summary>Creates an exception with a message.</summary>
    /// <param name="message">The message.</param>
    public JoinFailedException(string message)
        : base(message)
    {
    }

    /// <summary>Creates an exception with a message and a cause.</summary>
    /// <param name="message">The message.</param>
    /// <param name="innerException">The cause.</param>
    public JoinFailedException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Creates an exception with the failures of all seed nodes.</summary>
    /// <param name="failures">The failure of each seed node.</param>
    /// <param name="elapsed">How long the node tried to join.</param>
    public JoinFailedException(IReadOnlyList<SeedFailure> failures, TimeSpan elapsed)
        : base(
            $"Could not join the cluster within {elapsed.TotalSeconds:0.#} s. "
            + string.Join(" ", failures.Select(failure => $"{failure.Seed}: {failure.Reason}"))
            + " Check that at least one seed node is running, is reachable, and accepts this node.")
    {
        Failures = failures;
    }

    private JoinFailedException(string message, IReadOnlyList<SeedFailure> failures)
        : base(message)
    {
        Failures = failures;
    }

    /// <summary>Gets the failure of each seed node.</summary>
    /// <value>Empty if the exception was created without failures. If there were too few members, the list contains the
    /// seed nodes that could not be reached.</value>
    public IReadOnlyList<SeedFailure> Failures { get; } = [];

    /// <summary>Gets the addresses of the seed nodes.</summary>
    public IReadOnlyList<NodeAddress> Seeds => [.. Failures.Select(failure => failure.Seed)];

    /// <param name="problems">Why sources found no seed nodes.</param>
    /// <param name="failures">The failure of each seed node.</param>
    /// <param name="elapsed">How long the node tried to join.</param>
    internal static JoinFailedException NotJoined(
        IReadOnlyList<string> problems, IReadOnlyList<SeedFailure> failures, TimeSpan elapsed) =>
        problems.Count == 0 ? new(failures, elapsed) : new(
            $"Could not join the cluster within {elapsed.TotalSeconds:0.#} s. Seed sources found no seed nodes: "
                + string.Join(" ", problems.Concat(failures.Select(failure => $"{failure.Seed}: {failure.Reason}"))),
            failures);

    internal static JoinFailedException StartedSecondCluster(SeedFailure failure) => new(
        "The node has stopped, because it started a second cluster. It cannot join the older node at "
            + $"{failure.Seed}: {failure.Reason}",
        [failure]);

    internal static JoinFailedException TooFewMembers(
        int found, int minimum, IReadOnlyList<SeedFailure> failures, TimeSpan elapsed) => new(
        (found < minimum
            ? $"Found only {found} of the {minimum} required members (MinimumMembers, including this node)"
            : $"Found {found} members, but fewer than {minimum} (MinimumMembers) saw each other")
            + $" within {elapsed.TotalSeconds:0.#} s."
            + string.Concat(failures.Select(failure => $" {failure.Seed}: {failure.Reason}"))
            + " Check that the other nodes are running and can reach this node.",
        failures);
}
