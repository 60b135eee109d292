using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>Reads one of a child's output streams until it ends, so that the child does not block on a full pipe. It
/// separates messages for the parent from ordinary lines, which it forwards and adds to the
/// <see cref="OutputTail"/>.</summary>
internal sealed class OutputPump(
    string name, bool isError, OutputTail tail, Action<NodeOutputLine> receive, ILogger logger)
{
    public const int LineBytesLimit = 4096;

    private long _receiverFailures;

    public Task RunAsync(Stream stream, Action<string>? onMessage, LoopGuard loops)
    {
        LineReader reader = new(stream, LineBytesLimit);
        return loops.RunAsync(
            "reading the output of a child", () => ReadAsync(reader, onMessage), CancellationToken.None);
    }

    private async Task ReadAsync(LineReader reader, Action<string>? onMessage)
    {
        bool isEmptyHeld = false;
        while (await reader.ReadAsync(CancellationToken.None).ConfigureAwait(false) is { } line)
        {
            if (onMessage is not null && line.StartsWith(ChildMessage.Prefix, StringComparison.Ordinal))
            {
                // A message starts with a line break, so the empty line before it is not the program's.
                isEmptyHeld = false;
                onMessage(line[ChildMessage.Prefix.Length..]);
                continue;
            }

            if (isEmptyHeld)
            {
                Take(string.Empty);
            }

            isEmptyHeld = onMessage is not null && line.Length == 0;
            if (!isEmptyHeld)
            {
                Take(line);
            }
        }

        if (isEmptyHeld)
        {
            Take(string.Empty);
        }

        if (_receiverFailures > 1)
        {
            ProcessLog.OutputFailuresLeftOut(logger, _receiverFailures - 1, name);
        }
    }

    private void Take(string line)
    {
        string text = PrintableText.From(line);
        tail.Add(text);
        Receive(new NodeOutputLine(name, text, isError));
    }

    private void Receive(in NodeOutputLine line)
    {
        try
        {
            receive(line);
        }
        catch (Exception exception)
        {
            if (++_receiverFailures == 1)
            {
                ProcessLog.OutputReceiverFailed(logger, name, exception);
            }
        }
    }
}
