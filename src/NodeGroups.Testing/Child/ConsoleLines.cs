using System.Text;

namespace NodeGroups.Testing;

/// <summary>Writes what the thread of a run prints into its transcript.</summary>
/// <remarks>Other threads, such as that of a console logger, print at times that no seed decides. Their text is
/// dropped; the transcript has the log already.</remarks>
internal sealed class ConsoleLines(Transcript transcript) : TextWriter
{
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly StringBuilder _line = new();

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value)
    {
        if (Environment.CurrentManagedThreadId != _thread || value == '\r')
        {
            return;
        }

        if (value != '\n')
        {
            _line.Append(value);
            return;
        }

        transcript.Write("console", _line.ToString());
        _line.Clear();
    }
}
