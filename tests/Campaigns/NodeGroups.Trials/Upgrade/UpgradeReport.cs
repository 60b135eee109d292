namespace NodeGroups.Trials;

/// <summary>The counts of one node of a mixed cluster.</summary>
/// <param name="Calls">The calls that it made.</param>
/// <param name="Published">The messages that it published: 1, 2, 3...</param>
/// <param name="Failures">The calls without an answer, by their error.</param>
/// <param name="Failed">The members that were declared dead.</param>
/// <param name="Heard">The received messages in order, by the id of their publisher.</param>
/// <param name="JoinedAt">When it had joined. Times are <see cref="Environment.TickCount64"/>, which all processes of a
/// machine share.</param>
/// <param name="StoppingAt">When its shutdown began.</param>
/// <param name="PublishedAt">When it published each message.</param>
internal sealed record UpgradeReport(
    int Calls,
    int Published,
    Dictionary<string, int> Failures,
    List<string> Failed,
    Dictionary<string, List<int>> Heard,
    long JoinedAt,
    long StoppingAt,
    List<long> PublishedAt);
