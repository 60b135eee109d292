using System.Text;

namespace NodeGroups.Testing;

/// <summary>Redirects the console output of a test run in virtual time into its transcript.</summary>
/// <remarks>
/// Output from other threads, such as a console logger's, is dropped because its timing is not deterministic. The
/// transcript already has the log.
/// </remarks>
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
