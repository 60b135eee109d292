using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Testing;

/// <summary>
/// The environment that the hosts of one test cluster share: clock, network, randomness, files and transcript.
/// Thread-safe.
/// </summary>
internal sealed class World
{
    private readonly TaskCompletionSource<Exception> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public World(int seed, TimeProvider clock, Transcript transcript)
    {
        Seed = seed;
        Clock = clock;
        Transcript = transcript;
        Random = new DeterministicRandom((ulong)seed);
        Network = new TestNetwork(clock, Random.Split("network"), transcript);
    }

    public int Seed { get; }

    public TimeProvider Clock { get; }

    public Transcript Transcript { get; }

    /// <summary>
    /// Gets the root random generator. Each component splits off its own, so that its draws affect no other.
    /// </summary>
    public DeterministicRandom Random { get; }

    public TestNetwork Network { get; }

    /// <summary>Gets the files that all hosts reach. Lock it for each use.</summary>
    public SortedDictionary<string, SharedFile> SharedFiles { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets the data folders that hosts keep among the shared files.</summary>
    public HostDisk SharedData { get; } = new();

    /// <summary>Gets the platform that gives the hosts threads; null in virtual time, which has only one.</summary>
    public Platform? Threads { get; init; }

    /// <summary>Gets the first failure that happened outside the scenario's own code.</summary>
    public Task<Exception> Failure => _failure.Task;

    public void Fail(Exception failure) => _failure.TrySetResult(failure);

    /// <summary>Writes a step of the scenario into the transcript.</summary>
    public void Log(string text) => Transcript.Write(Transcript.Scenario, text);
}
