using System.CommandLine;
using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Harness;

/// <summary>An experiment or a trial. Its action gets the arguments, standard output and standard error, and returns
/// the exit code.</summary>
[SuppressMessage("Design", "CA1010", Justification = "Command is enumerable only for collection initializers.")]
public sealed class Experiment : Command
{
    public Experiment(
        string name, string summary, Option[] options, Func<ParseResult, TextWriter, TextWriter, int> run)
        : this(name, summary, options, (arguments, output, error) => Task.FromResult(run(arguments, output, error)))
    {
    }

    public Experiment(
        string name, string summary, Option[] options, Func<ParseResult, TextWriter, TextWriter, Task<int>> run)
        : base(name, summary)
    {
        Array.ForEach(options, Add);
        SetAction(arguments =>
            run(arguments, arguments.InvocationConfiguration.Output, arguments.InvocationConfiguration.Error));
    }

    /// <summary>Gets the text that follows the options in the help. The list of experiments leaves it out.</summary>
    public string? Details { get; init; }
}
