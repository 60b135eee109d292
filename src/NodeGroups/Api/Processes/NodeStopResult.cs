namespace NodeGroups;

/// <summary>The result of shutting down a child node.</summary>
/// <param name="ExitCode">The exit code; see <see cref="NodeExitCode"/>.</param>
/// <param name="Forced">Whether the child was killed, for example because it did not exit in time.</param>
public readonly record struct NodeStopResult(int ExitCode, bool Forced)
{
    /// <summary>Gets a value indicating whether the child left the cluster and exited by itself with code 0.</summary>
    public bool IsGraceful => !Forced && ExitCode == NodeExitCode.Success;
}
