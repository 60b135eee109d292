namespace NodeGroups;

/// <summary>Starts the programs of child nodes. Implement this interface to start children in containers or on other
/// machines; see also <see cref="NodeLaunchers"/>. Implementations must be thread-safe.</summary>
public interface INodeLauncher
{
    /// <summary>Starts the program of a child.</summary>
    /// <param name="launch">The child's name and options.</param>
    /// <param name="cancellationToken">Cancels the launch. A cancelled launch must leave nothing running.</param>
    /// <returns>The running program. The caller uses its streams and disposes it.</returns>
    /// <exception cref="SpawnFailedException">The program cannot be started.</exception>
    ValueTask<LaunchedNode> LaunchAsync(NodeLaunch launch, CancellationToken cancellationToken = default);
}
