using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>A process that runs <see cref="ServerCommand"/>. Disposing kills it.</summary>
internal sealed class ServerProcess : IDisposable
{
    private readonly Lock _lock = new();
    private readonly RunningProgram _program;
    private readonly CancellationToken _cancellation;
    private volatile bool _isEnding;

    /// <summary>Starts a server, and waits until it listens.</summary>
    public ServerProcess(ProcessStartInfo start, CancellationToken cancellationToken)
    {
        _program = new RunningProgram(start);
        _cancellation = cancellationToken;
        try
        {
            string[] addresses = ReadLine().Split(' ');
            (Url, NodeAddress) = (addresses[0], addresses[1]);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public string Url { get; }

    /// <summary>Gets the address of its node; empty with Redis.</summary>
    public string NodeAddress { get; }

    /// <param name="load">The id of the load.</param>
    /// <param name="senders">The number of tasks that send.</param>
    /// <param name="connections">None, to send to the group. Otherwise it sends in turn to all, to the group, and to
    /// these.</param>
    public void StartLoad(int load, int senders, IEnumerable<string> connections) =>
        Order(string.Join(' ', [$"start {load} {senders}", .. connections]));

    public void Allow(int load, long messages) => Order($"allow {load} {messages}");

    /// <returns>The number of messages that the server has sent, also if it has ended meanwhile.</returns>
    public int StopLoad(int load) => (int)Query($"stop {load}");

    /// <summary>Returns the bytes of the managed heap after a full collection.</summary>
    public long MeasureHeap() => Query("heap");

    /// <summary>Returns the processor time since the start, including that in the kernel.</summary>
    public TimeSpan MeasureProcessorTime() => TimeSpan.FromTicks(Query("processor"));

    public long MeasureResidentBytes() => _program.MeasureResidentBytes();

    public void Freeze() => _program.Freeze();

    /// <summary>Sends SIGTERM, and waits for the end.</summary>
    /// <exception cref="IOException">The server has not ended in order.</exception>
    public void Terminate()
    {
        _isEnding = true;
        _program.Terminate();
        int exitCode = _program.WaitForExitAsync(_cancellation).Finish(_cancellation);
        if (exitCode != 0)
        {
            throw new IOException($"The server has ended with the exit code {exitCode}.");
        }
    }

    public void Dispose() => _program.Dispose();

    private long Query(string order)
    {
        Order(order);
        return long.Parse(ReadLine(), CultureInfo.InvariantCulture);
    }

    private void Order(string line)
    {
        try
        {
            lock (_lock)
            {
                _program.Input.WriteLine(line);
            }
        }
        catch (IOException) when (_isEnding)
        {
            // The server has stopped its load itself, and reported the count.
        }
    }

    private string ReadLine() =>
        _program.ReadLineAsync().Finish(_cancellation) ?? throw new IOException("A server has ended.");
}
