using System.Text;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>
/// Runs a child node. It reads the node's options from the parent, reports when the node is ready, and stops when the
/// parent requests it or exits.
/// </summary>
/// <param name="input">The messages from the parent. The stream ends when the parent exits.</param>
/// <param name="output">Messages to the parent.</param>
/// <param name="host">The program's options.</param>
/// <param name="inherit">For a child that runs inside the parent's process, passes further options of the parent to the
/// child; otherwise null.</param>
internal sealed class ChildSession(Stream input, Stream output, NodeHostOptions host, Action<NodeOptions>? inherit)
    : IDisposable
{
    /// <summary>The error for a program that has the child's switch, but was not started by a parent node.</summary>
    public const string NoParentError =
        "The parent sent no options that this version of NodeGroups can read. The argument "
        + $"{HostProgram.SpawnedSwitch} is only for programs that a parent node starts.";

    private const int StartBytesLimit = 1024 * 1024;

    /// <summary>The characters that fit into one line of <see cref="OutputPump.LineBytesLimit"/>, also when
    /// escaped.</summary>
    private const int ProblemLengthLimit = 600;

    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _sending = new();
    private TimeSpan? _grace;
    private volatile Node? _node;
    private volatile bool _aborted;

    public async Task<int> RunAsync(CancellationToken terminate)
    {
        using CancellationTokenRegistration terminated = terminate.UnsafeRegister(_ => Background.Cancel(_stop), null);
        try
        {
            // The greeting lets the parent explain an early exit.
            Send(ChildMessage.Greeting);
            return await ServeAsync(_stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            return NodeExitCode.Success;
        }
        catch (HostStartException exception)
        {
            SendProblem(exception.Message, exception.ExitCode, exception.InnerException);
            return exception.ExitCode;
        }
        catch (Exception exception)
        {
            SendProblem(HostStart.Explain(exception), NodeExitCode.Failure, exception);
            return NodeExitCode.Failure;
        }
        finally
        {
            await output.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Stops without leaving the cluster, like a killed process.</summary>
    public void Abort()
    {
        _aborted = true;

        // Abort the node first, because cancelling would let it leave gracefully.
        _node?.Abort();
        Background.Cancel(_stop);
    }

    public void Dispose() => _stop.Dispose();

    private async Task<int> ServeAsync(CancellationToken cancellationToken)
    {
        LineReader reader = new(input, StartBytesLimit);
        ChildStart start = ReadStart(await reader.ReadAsync(cancellationToken).ConfigureAwait(false));
        _ = ErrorOutput.CreateGuard(host.Error)
            .RunAsync("reading the parent's messages", () => WatchParentAsync(reader), cancellationToken);
        HostPlan plan = HostPlan.From(start) with
        {
            FallbackLog = new ExceptionLoggerFactory(entry => Send(ChildLogFormat.Write(entry))),
        };
        inherit?.Invoke(plan.Options);
        Node node = await HostStart.StartAsync(plan, host, Prepare, cancellationToken).ConfigureAwait(false);
        Send(ChildMessageFormat.Instance.ToLine(new ChildMessage { Id = node.Id, Address = node.Address }));
        await Task.WhenAny(node.Stopped, Task.Delay(Timeout.Infinite, cancellationToken)).ConfigureAwait(false);
        await node.StopAsync(_grace, CancellationToken.None).ConfigureAwait(false);
        return NodeExitCode.Success;

        void Prepare(Node started)
        {
            ProcessMethods.RegisterProof(started.Context, start);
            _node = started;
            if (_aborted)
            {
                started.Abort();
            }
        }
    }

    /// <summary>
    /// Parses the parent's first message. An error also goes to standard error, in case a person typed the switch.
    /// </summary>
    private ChildStart ReadStart(string? line)
    {
        ChildStart? start = line is null ? null : ChildStartFormat.Instance.FromLine(line);
        if (start is { Version: ChildStart.CurrentVersion })
        {
            return start;
        }

        ErrorOutput.WriteLine(host.Error, $"error: {NoParentError}");
        throw new HostStartException(NodeExitCode.StartRefused, NoParentError);
    }

    private async Task WatchParentAsync(LineReader reader)
    {
        while (await reader.ReadAsync(CancellationToken.None).ConfigureAwait(false) is { } line)
        {
            ParentMessage? message = ParentMessageFormat.Instance.FromLine(line);
            if (message is { Introduced: true })
            {
                _node?.Runtime.Post(new EndQuiet());
            }

            if (message?.Grace is { } grace)
            {
                _grace = grace;
                Background.Cancel(_stop);
            }
        }

        _grace ??= ParentWatch.ExitTimeout;
        Background.Cancel(_stop);
    }

    private void SendProblem(string problem, int exitCode, Exception? cause)
    {
        if (problem.Length > ProblemLengthLimit)
        {
            problem = $"{problem[..ProblemLengthLimit]}...";
        }

        IEnumerable<string> parts = cause is null ? [] : ChildLogFormat.WriteException(ChildException.Format(cause));
        ChildMessage message = new() { Problem = problem, ExitCode = exitCode };
        Send(parts.Append(ChildMessageFormat.Instance.ToLine(message)));
    }

    /// <summary>Sends messages that belong together, without those of another thread between them.</summary>
    private void Send(params IEnumerable<string> messages)
    {
        lock (_sending)
        {
            foreach (string message in messages)
            {
                Write(message);
            }
        }
    }

    /// <summary>Writes a message on a new line, because the program's own output may not have ended its line.</summary>
    private void Write(string message)
    {
        try
        {
            output.Write(Encoding.UTF8.GetBytes($"\n{ChildMessage.Prefix}{message}\n"));
            output.Flush();
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            // The parent is gone; the end of the input stops the node.
        }
    }
}
