using System.Text;

namespace NodeGroups.Processes;

/// <summary>
/// Writes to <see cref="Console.Error"/>, but opens it only at the first write, because detecting the terminal's
/// encoding would delay a child node's startup.
/// </summary>
internal sealed class LazyErrorWriter : TextWriter
{
    public override Encoding Encoding => Console.Error.Encoding;

    public override void Write(char value) => Console.Error.Write(value);

    public override void Write(char[] buffer, int index, int count) => Console.Error.Write(buffer, index, count);

    public override void Write(ReadOnlySpan<char> buffer) => Console.Error.Write(buffer);

    public override void Write(string? value) => Console.Error.Write(value);

    /// <summary>In one piece, so that other threads cannot write between the text and the line break.</summary>
    public override void WriteLine(string? value) => Console.Error.WriteLine(value);
}
