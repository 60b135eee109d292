namespace NodeGroups;

/// <summary>Identifies a published message by its group, its publisher and its sequence number.</summary>
/// <param name="Group">The group.</param>
/// <param name="Origin">The node that published the message.</param>
/// <param name="Sequence">The sequence number among the publisher's messages in the group. Numbers start at 1 and have
/// no gaps.</param>
/// <remarks>Because sequence numbers have no gaps, a receiver can tell which messages it has missed.</remarks>
public readonly record struct RumorId(GroupName Group, NodeId Origin, ulong Sequence)
{
    /// <summary>Returns the group, the origin's short ID and the number as a string.</summary>
    /// <returns>For example <c>orders/1f2e3d4c#17</c>.</returns>
    public override string ToString() =>
        string.Create(
            System.Globalization.CultureInfo.InvariantCulture, $"{Group}/{Origin.ToShortString()}#{Sequence}");
}
