namespace NodeGroups;

/// <summary>A parent node's handle to the process of a child node. Disposing it kills the child.</summary>
internal interface IChildLink : IAsyncDisposable
{
    int ProcessId { get; }

    /// <summary>Gets a task with the exit code. It completes when the child has exited and all its output has been
    /// read.</summary>
    Task<int> Ended { get; }

    string[] RecentOutput { get; }

    /// <summary>Gets whether the parent has stopped or killed the child.</summary>
    bool IsStopping { get; }

    /// <summary>Notifies the child that the other members have it in their view.</summary>
    Task IntroduceAsync(CancellationToken cancellationToken);

    /// <summary>Requests a graceful shutdown, and kills the child after the grace period. Later calls have no
    /// effect.</summary>
    Task<NodeStopResult> StopAsync(TimeSpan grace);

    /// <inheritdoc cref="NodeProcess.Kill"/>
    void Kill();
}
