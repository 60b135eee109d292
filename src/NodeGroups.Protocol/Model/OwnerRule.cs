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

    /// <summary>Returns the workers. Without any, returns the members that have started, or else all members.</summary>
    /// <remarks>A starting node becomes a worker only if too few workers have started. It then keeps its keys,
    /// or they would move twice when several instances start together.</remarks>
    public static GroupView FindOwners(GroupView view)
    {
        if (view.Workers.Members.Count > 0)
        {
            return view.Workers;
        }

        GroupView started = Select(view, static member => !member.Has(MemberFlags.Starting));
        return started.Members.Count > 0 ? started : view;
    }

    /// <summary>The addresses of a defined group keep their keys even while their nodes are down. A member that does
    /// not list its jobs gives keys to every member, so all others must do the same. No jobs can run in a built-in
    /// group.</summary>
    private static bool IgnoresFlags(GroupView view) => view.IsDefined
        || (!view.Group.IsReserved && !view.Members.All(static member => member.Has(MemberFlags.ListsJobs)));

    private static GroupView Select(GroupView view, Func<Member, bool> isChosen) =>
        view.Members.All(isChosen) ? view : new GroupView(view.Group, view.Version, [.. view.Members.Where(isChosen)]);
}
