using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Threading.Channels;

namespace NodeGroups.Harness;

/// <summary>A program that reads and prints lines. Disposing kills it with all that it has started.</summary>
/// <remarks>Its standard output is read all the time, so that a full pipe never blocks it. A caller that redirects
/// standard error must read that itself.</remarks>
public sealed class RunningProgram : IDisposable
{
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly Channel<string> _unread = Channel.CreateUnbounded<string>();

    /// <summary>Starts a program with its standard input and output redirected.</summary>
    public RunningProgram(ProcessStartInfo start)
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        Process = OwnedProcess.Launch(start);
        OutputEnded = ReadOutputAsync();
    }

    public Process Process { get; }

    public StreamWriter Input => Process.StandardInput;

    /// <summary>Gets all lines that it has printed so far, whether or not they have been read.</summary>
    public IEnumerable<string> Lines => _lines;

    /// <summary>Gets a task that completes when <see cref="Lines"/> is complete.</summary>
    public Task OutputEnded { get; }

    /// <summary>Returns the next unread line; null at the end of the output.</summary>
    public Task<string?> ReadLineAsync(CancellationToken cancellationToken = default) =>
        WaitForLineAsync(static _ => true, cancellationToken);

    /// <summary>Reads up to the next line that matches, and returns it; null if the output ends before.</summary>
    public async Task<string?> WaitForLineAsync(
        Func<string, bool> isAwaited, CancellationToken cancellationToken = default)
    {
        await foreach (string line in _unread.Reader.ReadAllAsync(cancellationToken))
        {
            if (isAwaited(line))
            {
                return line;
            }
        }

        return null;
    }

    /// <summary>Waits until the program and its output have ended.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> WaitForExitAsync(CancellationToken cancellationToken = default)
    {
        await Process.WaitForExitAsync(cancellationToken);
        await OutputEnded.WaitAsync(cancellationToken);
        return Process.ExitCode;
    }

    public long MeasureResidentBytes()
    {
        Process.Refresh();
        return Process.WorkingSet64;
    }

    public void Freeze() => ProcessSignals.Stop(Process.Id);

    public void Continue() => ProcessSignals.Continue(Process.Id);

    public void Terminate()
    {
        try
        {
            ProcessSignals.Terminate(Process.Id);
        }
        catch (Win32Exception) when (Process.HasExited)
        {
            // Its exit code explains more than this error.
        }
    }

    /// <summary>Kills the program alone and at once, as a crash does. Its children stay until the disposal.</summary>
    public void Kill() => Process.Kill();

    public void Dispose() => Process.Dispose();

    private async Task ReadOutputAsync()
    {
        using StreamReader output = Process.StandardOutput;
        try
        {
            while (await output.ReadLineAsync() is { } line)
            {
                _lines.Enqueue(line);
                _unread.Writer.TryWrite(line);
            }
        }
        finally
        {
            _unread.Writer.Complete();
        }
    }
}
