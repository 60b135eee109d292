namespace NodeGroups.DeployedApp;

/// <summary>Prints the events that the trial judges. Unlike the log, it keeps none in a queue that a kill would
/// lose.</summary>
internal static class Journal
{
    public static void Write(string kind, string subject = "", long number = 0) =>
        Console.WriteLine($"@ {DateTimeOffset.UtcNow:O} {kind} {subject} {number}");
}
