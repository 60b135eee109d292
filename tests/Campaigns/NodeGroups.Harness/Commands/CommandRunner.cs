using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;

namespace NodeGroups.Harness;

/// <summary>Parses and runs a command line in the way that campaigns and benchmarks share.</summary>
public static class CommandRunner
{
    /// <summary>Parses the arguments. A value that starts with @ is a value, not a file of more arguments.</summary>
    public static ParseResult Parse(Command root, IReadOnlyList<string> args) =>
        root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });

    /// <summary>Runs the command, or prints its help.</summary>
    /// <returns>The command's exit code, or 2 for wrong usage.</returns>
    public static int Run(ParseResult arguments, TextWriter output, TextWriter error)
    {
        // The commands handle their own signals and exceptions: some have to remove what they have created.
        InvocationConfiguration configuration = new()
        {
            Output = output,
            Error = error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        try
        {
            return (arguments.Action is HelpAction ? arguments : arguments.Check()).Invoke(configuration);
        }
        catch (UsageException problem)
        {
            error.WriteLine(problem.Message);
            error.WriteLine("Try --help.");
            return 2;
        }
    }

    /// <summary>Runs one of a program's <see cref="Experiment"/>s, or prints its help with the details.</summary>
    /// <returns>The command's exit code, or 2 for wrong usage.</returns>
    public static int RunExperiment(Command root, string[] args, TextWriter output, TextWriter error)
    {
        ParseResult arguments = Parse(root, args is ["help", .. string[] rest] ? [.. rest, "--help"] : args);
        int code = Run(arguments, output, error);
        if (arguments is { Action: HelpAction, CommandResult.Command: Experiment { Details: { } details } })
        {
            output.WriteLine(details);
        }

        return code;
    }

    /// <summary>Returns the arguments if they are valid.</summary>
    /// <exception cref="UsageException">They are not.</exception>
    public static ParseResult Check(this ParseResult arguments) =>
        arguments.Errors.Count == 0
            ? arguments
            : throw new UsageException(
                string.Join(Environment.NewLine, arguments.Errors.Select(problem => problem.Message).Distinct()));

    /// <summary>Returns whether the option was typed, as opposed to having its default.</summary>
    public static bool Has(this ParseResult arguments, Option option) =>
        arguments.GetResult(option) is OptionResult { Implicit: false };
}
