namespace NodeGroups.Protocol.Membership;

/// <summary>The texts that tell an operator why a member was declared dead.</summary>
/// <remarks>
/// The CLI and some log entries show only the first sentence, so that sentence must state the cause.
/// </remarks>
internal static class DeathText
{
    public const string Silence = "it did not respond in time. " + Advice;
    public const string Hearsay = "it did not respond to other members. " + Advice;

    /// <summary>Replaces <see cref="Silence"/> and <see cref="Hearsay"/> if the member's port is closed. Only the
    /// transport knows that.</summary>
    public const string ClosedPort = "nothing listens at its address, so its process has probably ended.";

    private const string Advice =
        "Check its process, its machine and the network. If it is still running, it will rejoin automatically.";

    public static string Describe(DeathCause cause) => cause switch
    {
        DeathCause.Silence => Silence,
        DeathCause.Hearsay => Hearsay,
        DeathCause.Replaced => "another process has taken over its address.",
        _ => "its process has exited.",
    };
}
