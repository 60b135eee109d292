using NodeGroups.Protocol;

namespace NodeGroups.Owners;

/// <summary>Decides whether a candidate for a job on one instance announces itself as a worker.</summary>
/// <remarks>The owner is always the worker with the greatest hash. A healthy owner keeps its job because it is the only
/// worker: the other candidates wait until there is none.</remarks>
internal static class SingleJobRule
{
    /// <param name="view">The job's group.</param>
    /// <param name="self">The candidate.</param>
    /// <param name="key">The hash of the job's key.</param>
    /// <param name="minimum">The number of members that the job needs.</param>
    /// <param name="present">The number that the candidate reaches.</param>
    public static bool ShouldWork(GroupView view, Member self, ulong key, int minimum, int present)
    {
        Member? owner = OwnerHash.FindOwner(key, view.Owners.AsSpan());
        IReadOnlyList<Member> workers = view.Workers.Members;
        if (workers.All(static worker => worker.Has(MemberFlags.CountsWaiting)))
        {
            // A minority has no worker, so that it displaces nobody when a partition ends.
            return owner?.Id == self.Id && present >= minimum;
        }

        // A worker of version 0.1.3024 counts only workers, both for its minimum and as its successors.
        return view.Workers.Contains(self.Id)
            || workers.Count(static worker => worker.Status == MemberStatus.Alive) < minimum
            || OwnerHash.Weigh(key, self.Address) < OwnerHash.Weigh(key, owner!.Address);
    }
}
