using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>A process with a node on a host of a <see cref="HostNetwork"/>.</summary>
internal sealed class HostProcess : IAsyncDisposable
{
    private readonly RunningProgram _program;
    private readonly Task _reading;
    private readonly Lock _gate = new();
    private readonly List<(Func<Line, bool> IsAwaited, TaskCompletionSource<Line> Seen)> _awaited = [];
    private Line _view = new(HostNode.View, 0, 0);

    private HostProcess(RunningProgram program)
    {
        _program = program;
        _reading = ReadAsync();
    }

    /// <summary>Gets how many members its view has.</summary>
    public int Members
    {
        get
        {
            lock (_gate)
            {
                return _view.Count;
            }
        }
    }

    /// <summary>Gets the time at which its nodes started.</summary>
    public long Started { get; private set; }

    /// <summary>Starts a node.</summary>
    /// <param name="network">The network.</param>
    /// <param name="host">The number of its host.</param>
    /// <param name="seed">The number of the host whose node it joins.</param>
    /// <param name="nodes">The number of nodes that start at the same time in the process.</param>
    /// <param name="key">The cluster key; null for none.</param>
    public static HostProcess Start(HostNetwork network, int host, int seed, int nodes = 1, string? key = null) =>
        Start(network, host, SelfStart.Create([HostNode.Switch, .. Write(host, seed, nodes)]), key, isIdle: false);

    /// <summary>Starts strangers, who would have machines of their own: they get the processor time that nodes
    /// leave.</summary>
    /// <param name="network">The network.</param>
    /// <param name="host">The number of their host.</param>
    /// <param name="numbers">The arguments of <see cref="Strangers.Switch"/>.</param>
    public static HostProcess StartStrangers(HostNetwork network, int host, params int[] numbers) =>
        Start(network, host, SelfStart.Create([Strangers.Switch, .. Write(numbers)]), key: null, isIdle: true);

    /// <summary>Waits until its view has so many members.</summary>
    /// <returns>The line of that change; the last one when it has them already.</returns>
    public Task<Line> WaitForMembersAsync(int count, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return _view.Count == count
                ? Task.FromResult(_view)
                : WaitAsync(line => line.What == HostNode.View && line.Count == count, cancellationToken);
        }
    }

    /// <summary>Sends a command: a word of <see cref="HostNode"/> and a number.</summary>
    public void Send(string what, int number = 0) => _program.Input.WriteLine(
        string.Create(CultureInfo.InvariantCulture, $"{what} {number}"));

    /// <summary>Sends a command and waits for its result.</summary>
    public Task<Line> AskAsync(string what, int number, CancellationToken cancellationToken)
    {
        Task<Line> answer;
        lock (_gate)
        {
            answer = WaitAsync(line => line.What == what, cancellationToken);
        }

        Send(what, number);
        return answer;
    }

    public async ValueTask DisposeAsync()
    {
        _program.Dispose();
        await _reading;
    }

    private static HostProcess Start(
        HostNetwork network, int host, ProcessStartInfo start, string? key, bool isIdle)
    {
        start.Environment["NODEGROUPS_KEY"] = key;
        network.Place(start, host, isIdle);
        return new HostProcess(new RunningProgram(start));
    }

    private static IEnumerable<string> Write(params int[] numbers) =>
        numbers.Select(number => number.ToString(CultureInfo.InvariantCulture));

    private Task<Line> WaitAsync(Func<Line, bool> isAwaited, CancellationToken cancellationToken)
    {
        TaskCompletionSource<Line> seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _awaited.Add((isAwaited, seen));
        return seen.Task.WaitAsync(cancellationToken);
    }

    private async Task ReadAsync()
    {
        while (await _program.ReadLineAsync() is { } text)
        {
            string[] words = text.Split(' ');
            Line line = new(
                words[0],
                long.Parse(words[1], CultureInfo.InvariantCulture),
                int.Parse(words[2], CultureInfo.InvariantCulture));
            lock (_gate)
            {
                _view = line.What == HostNode.View ? line : _view;
                Started = line.What == HostNode.Start ? line.Stamp : Started;
                foreach ((_, TaskCompletionSource<Line> seen) in _awaited.Where(one => one.IsAwaited(line)))
                {
                    seen.TrySetResult(line);
                }

                _awaited.RemoveAll(one => one.Seen.Task.IsCompleted);
            }
        }

        lock (_gate)
        {
            foreach ((_, TaskCompletionSource<Line> seen) in _awaited)
            {
                seen.TrySetException(new IOException("A process on a host ended early."));
            }
        }
    }

    /// <summary>What it printed.</summary>
    internal sealed record Line(string What, long Stamp, int Count);
}
