using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>Writes the warnings and errors of a stand-alone host or child node to standard error.</summary>
internal static class ErrorOutput
{
    /// <summary>
    /// Writes a line, and ignores I/O errors. An exception would replace the exit code, which is the only remaining
    /// sign of the cause, and would crash process 1 of a container.
    /// </summary>
    /// <param name="writer">The program's writer; null for standard error.</param>
    /// <param name="line">The text.</param>
    public static void WriteLine(TextWriter? writer, string line)
    {
        try
        {
            (writer ?? Console.Error).WriteLine(line);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The disk is full, or the stream is closed.
        }
    }

    /// <summary>Opens standard error for log entries.</summary>
    /// <remarks>On Unix, <see cref="Console"/> has one lock for both streams. A write to a full pipe that nobody reads
    /// would therefore block the program's own output, so a pipe is written directly.</remarks>
    public static TextWriter OpenForLog()
    {
        const int StandardError = 2;
        if (OperatingSystem.IsWindows() || !Console.IsErrorRedirected)
        {
            return Console.Error;
        }

        // A FileStream would write a regular file at its own position, and overwrite other output.
        FileStream stream = new(new SafeFileHandle(StandardError, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        return stream.CanSeek ? Console.Error : new StreamWriter(stream) { AutoFlush = true };
    }

    /// <summary>Writes a log entry in one piece, with its exception on the following lines.</summary>
    public static void Write(TextWriter? writer, ChildLogEntry entry)
    {
        // Scripts take a line that starts with "error:" for a failed startup.
        string level = entry.Level < LogLevel.Warning ? "info" : "warning";
        string line = $"{level}: {PrintableText.From(entry.Text)}";
        if (entry.Exception is { } exception)
        {
            line += $"{Environment.NewLine}{new ChildException(exception)}";
        }

        WriteLine(writer, line);
    }

    /// <summary>Writes an exception with its stack trace.</summary>
    public static void Write(TextWriter? writer, Exception exception) =>
        WriteLine(writer, new ChildException(ChildException.Format(exception)).ToString());

    /// <summary>Creates the guard of a loop that starts before the node and its log.</summary>
    public static LoopGuard CreateGuard(TextWriter? error) => new(
        ProcessPlatform.Instance.Clock,
        (what, exception) => WriteLine(error, $"error: Failed while {what}: {ExceptionText.Describe(exception)}"));
}
