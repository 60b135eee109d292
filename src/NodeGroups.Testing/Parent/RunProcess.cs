using System.Diagnostics;
using System.Text;
using NodeGroups.Processes;

namespace NodeGroups.Testing;

/// <summary>Runs a request in a process of its own, and reads the results.</summary>
/// <remarks>A virtual run needs a thread pool with one thread. Taking the test runner's would break the tests that run
/// beside it.</remarks>
internal static class RunProcess
{
    private const int OutputLines = 30;

    /// <summary>How long to wait for the last output of a process that has ended. A process that it has started can
    /// keep the pipes open.</summary>
    private static readonly TimeSpan s_outputLimit = TimeSpan.FromSeconds(2);

    /// <returns>A result for each seed, up to the first that has failed.</returns>
    public static async Task<List<RunResult>> RunAsync(RunRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        string file = Path.GetTempFileName();
        try
        {
            using Process process = Process.Start(new RunCommand(request).CreateStart(file))!;
            using Stream input = process.StandardInput.BaseStream;
            Queue<string> output = new();
            Task reading = Task.WhenAll(
                ReadAsync(process.StandardOutput, output), ReadAsync(process.StandardError, output));
            try
            {
                await SendAsync(request, input, cancellationToken).ConfigureAwait(false);
                await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                if (!process.HasExited)
                {
                    ProcessTree.KillWithDescendants(process);
                    await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
                }
            }

            List<RunResult> results = ReadResults(file);
            if (results.Count < request.Seeds.Count && results is not [.., { Failure: not null }])
            {
                await reading.WaitAsync(s_outputLimit, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                results.Add(new RunResult(request.Seeds[results.Count], default, 0, [], DescribeExit(process, output)));
            }

            return results;
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>Sends the request. The input stays open: the process ends when it closes, so it cannot outlive this
    /// one.</summary>
    private static async Task SendAsync(RunRequest request, Stream input, CancellationToken cancellationToken)
    {
        using MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes, Encoding.UTF8);
        string[] arguments = request.ToArguments();
        writer.Write(arguments.Length);
        Array.ForEach(arguments, writer.Write);
        try
        {
            await input.WriteAsync(bytes.ToArray(), cancellationToken).ConfigureAwait(false);
            await input.FlushAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // The process has ended already, and its output says why.
        }
    }

    private static async Task ReadAsync(StreamReader reader, Queue<string> output)
    {
        using (reader)
        {
            LineReader lines = new(reader.BaseStream, OutputPump.LineBytesLimit);
            while (await lines.ReadAsync(CancellationToken.None).ConfigureAwait(false) is { } line)
            {
                lock (output)
                {
                    // A stack overflow names itself first, and then lists its frames.
                    if (output.Count < OutputLines)
                    {
                        output.Enqueue(PrintableText.From(line));
                    }
                }
            }
        }
    }

    private static List<RunResult> ReadResults(string file)
    {
        List<RunResult> results = [];
        using BinaryReader reader = new(File.OpenRead(file));
        try
        {
            while (reader.BaseStream.Position < reader.BaseStream.Length)
            {
                results.Add(RunResult.Read(reader));
            }
        }
        catch (EndOfStreamException)
        {
            // The process died while it wrote, so this seed has no result.
        }

        return results;
    }

    private static string DescribeExit(Process process, Queue<string> output)
    {
        lock (output)
        {
            return $"The process of the run ended with the code {process.ExitCode} before the scenario did."
                + (output.Count == 0 ? string.Empty : $" It wrote:{string.Concat(output.Select(FailureText.Indent))}");
        }
    }
}
