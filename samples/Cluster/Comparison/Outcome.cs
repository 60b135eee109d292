namespace Cluster.Comparison;

/// <summary>The speed, reach and cost of sending one message to all members.</summary>
/// <param name="Milliseconds">The time until the last delivery.</param>
/// <param name="Reached">The members that got it, including the sender.</param>
/// <param name="Copies">The copies that the busiest node sent.</param>
internal sealed record Outcome(double Milliseconds, int Reached, int Copies)
{
    /// <summary>Returns the median time and copies of several messages, and their worst reach.</summary>
    public static Outcome Summarize(IReadOnlyList<Outcome> messages) => new(
        messages.Select(static one => one.Milliseconds).Order().ElementAt(messages.Count / 2),
        messages.Min(static one => one.Reached),
        messages.Select(static one => one.Copies).Order().ElementAt(messages.Count / 2));
}

/// <summary>A row of the comparison.</summary>
/// <param name="Situation">The message, and what is wrong with the network.</param>
/// <param name="Direct">The outcome of sending to every member.</param>
/// <param name="Gossip">The outcome of the default gossip.</param>
internal sealed record ComparisonRow(string Situation, Outcome Direct, Outcome Gossip);
