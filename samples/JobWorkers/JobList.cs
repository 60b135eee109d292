using Microsoft.Extensions.Logging;
using NodeGroups;

namespace JobWorkers;

/// <summary>The jobs that this instance runs.</summary>
internal sealed class JobList(INode node, ILogger<JobList> logger)
{
    public const int Total = 6;

    public IReadOnlyList<int> Running { get; private set; } = [];

    /// <summary>Takes this instance's share. All nodes list the members in the same order, so equal views give each
    /// job to exactly one worker.</summary>
    public void TakeShare(GroupView view)
    {
        int position = view.IndexOf(node.Id);
        Running = [.. Enumerable.Range(0, Total).Where(job => job % view.Members.Count == position)];
        if (logger.IsEnabled(LogLevel.Information))
        {
            logger.LogInformation("I run the jobs {Jobs}.", Running);
        }
    }
}
