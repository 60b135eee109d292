namespace NodeGroups.Campaign;

/// <summary>Holds the rule that every operation of a hub ends, also one without a time limit.</summary>
internal sealed class OpenOperations(Referee referee)
{
    private readonly List<(HubServer Server, string What, TimeSpan At, Task Task)> _started = [];

    /// <summary>Asks all servers for a connection that is gone.</summary>
    public void Ask(HubServer server)
    {
        Add(server, "an invocation", server.Manager.InvokeConnectionAsync<int>("gone", "Ask", [], CancellationToken.None));
        Add(server, "a change of groups", server.Manager.AddToGroupAsync("gone", "red"));
    }

    public void Add(HubServer server, string what, Task operation)
    {
        _started.RemoveAll(static one => one.Task.IsCompleted);
        _started.Add((server, what, referee.Cluster.Elapsed, operation));
    }

    /// <summary>Checks, when all is quiet, that no running server has an operation left.</summary>
    public void CheckEnded(HubServer[] running)
    {
        foreach ((HubServer server, string what, TimeSpan at, Task task) in _started)
        {
            if (!task.IsCompleted && running.Contains(server))
            {
                referee.Report($"On {server.Name}, {what} of {at} has not ended.");
            }
        }

        _started.Clear();
    }
}
