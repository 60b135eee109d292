using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>After each input to a simulated process, reports its changed group views to the invariants.</summary>
internal sealed class WatchedViews(Simulation simulation, NodeMachine machine)
{
    private readonly List<(GroupName Group, GroupView? Read)> _views = [];

    /// <summary>Starts or ends the watch of a view that changed.</summary>
    /// <param name="group">The group.</param>
    /// <param name="isForgotten">Whether the machine no longer knew the group when it announced the change.</param>
    public void OnChanged(GroupName group, bool isForgotten)
    {
        int index = _views.FindIndex(view => view.Group == group);
        if (isForgotten)
        {
            Forget(group, index);
        }
        else if (index < 0)
        {
            _views.Add((group, null));
        }
    }

    /// <summary>Reports the views that have changed since the last call.</summary>
    public void Observe()
    {
        for (int i = _views.Count - 1; i >= 0; i--)
        {
            (GroupName group, GroupView? read) = _views[i];
            GroupView? view = machine.FindView(group);
            if (view is null)
            {
                Forget(group, i);
            }
            else if (!ReferenceEquals(view, read))
            {
                _views[i] = (group, view);
                simulation.Observe(new ViewRead(simulation.Now, machine.Settings.Id, view));
            }
        }
    }

    private void Forget(GroupName group, int index)
    {
        if (index >= 0)
        {
            _views.RemoveAt(index);
        }

        simulation.Observe(new ViewForgotten(simulation.Now, machine.Settings.Id, group));
    }
}
