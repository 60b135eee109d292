namespace NodeGroups.Protocol;

/// <summary>Decides which members of a view own keys: all, except those that are known not to run the jobs, or to be
/// starting. <see cref="OwnerHash"/> divides the keys among them.</summary>
internal static class OwnerRule
{
    /// <summary>Returns the members that run the group's jobs, or all members if that is not known.</summary>
    public static GroupView FindWorkers(GroupView view)
    {
        if (IgnoresFlags(view))
        {
            return view;
        }

        GroupName jobs = MemberFlags.JobsIn(view.Group);
        return Select(view, member => member.Has(jobs));
    }

    /// <summary>Returns the workers, and the members that wait for the group's only job.</summary>
    public static GroupView FindCandidates(GroupView view)
    {
        GroupName waiting = MemberFlags.WaitingIn(view.Group);
        return Select(view, member => member.Has(waiting) || view.Workers.Contains(member.Id));
    }

    /// <summary>Returns the workers. Without any, returns the best of the members that wait for the job, or else the
    /// members that have started, or else all members.</summary>
    /// <remarks>A starting node becomes a worker only if too few workers have started. It then keeps its keys,
    /// or they would move twice when several instances start together.</remarks>
    public static GroupView FindOwners(GroupView view)
    {
        if (view.Workers.Members.Count > 0)
        {
            return view.Workers;
        }

        if (view.Candidates.Members.Count > 0)
        {
            GroupView staying = Prefer(view.Candidates, static member => !member.IsStopping);
            return Prefer(Prefer(staying, static member => member.Status == MemberStatus.Alive), HasStarted);
        }

        return Prefer(view, HasStarted);

        static bool HasStarted(Member member) => !member.Has(MemberFlags.Starting);
    }

    private static GroupView Prefer(GroupView view, Func<Member, bool> isPreferred) =>
        view.Members.Any(isPreferred) ? Select(view, isPreferred) : view;

    /// <summary>The addresses of a defined group keep their keys even while their nodes are down. A member that does
    /// not list its jobs gives keys to every member, so all others must do the same. No jobs can run in a built-in
    /// group.</summary>
    private static bool IgnoresFlags(GroupView view) => view.IsDefined
        || (!view.Group.IsReserved && !view.Members.All(static member => member.Has(MemberFlags.ListsJobs)));

    private static GroupView Select(GroupView view, Func<Member, bool> isChosen) =>
        view.Members.All(isChosen) ? view : new GroupView(view.Group, view.Version, [.. view.Members.Where(isChosen)]);
}
