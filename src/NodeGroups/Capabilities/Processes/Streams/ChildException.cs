using System.Diagnostics.CodeAnalysis;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>Stands in for an exception from a child process in its parent, and prints like the original.</summary>
[SuppressMessage("Design", "CA1032", Justification = "It is created only from the text of another exception.")]
[SuppressMessage("Design", "CA1064", Justification = "It is never thrown.")]
internal sealed class ChildException : Exception
{
    private readonly string[] _lines;

    /// <param name="text">The result of <see cref="Format"/> in the child.</param>
    public ChildException(string text) =>
        _lines = [.. text.Split('\n').Select(static line => PrintableText.From(line.TrimEnd('\r')))];

    public override string Message => _lines[0];

    public override string StackTrace => string.Join(Environment.NewLine, _lines.Skip(1));

    /// <summary>Formats an exception with its stack trace and inner exceptions. Never throws.</summary>
    public static string Format(Exception exception)
    {
        try
        {
            return exception.ToString();
        }
        catch (Exception)
        {
            // The application has overridden Message or ToString.
            return $"{ExceptionText.Describe(exception)}{Environment.NewLine}{exception.StackTrace}";
        }
    }

    public override string ToString() => string.Join(Environment.NewLine, _lines);
}
