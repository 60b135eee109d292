using System.CommandLine;
using System.CommandLine.Parsing;

namespace NodeGroups.Tool;

/// <summary>
/// The CLI's command line, parsed by <see cref="CommandSyntax"/> into a command, positional values and options.
/// </summary>
internal sealed class ParsedCommandLine
{
    private const string EndOfOptions = "--";

    /// <summary>A value such as <c>@alice</c> or <c>-hx</c> is neither a file of arguments nor a bundle of options.</summary>
    private static readonly ParserConfiguration s_literal = new() { ResponseFileTokenReplacer = null, EnablePosixBundling = false };

    private readonly ParseResult _result;

    /// <exception cref="ToolException">An option is unknown, is given twice or lacks its value.</exception>
    public ParsedCommandLine(IReadOnlyList<string> args)
    {
        _result = Parse(new Queue<string>(args is ["help", ..] ? [.. args.Skip(1), "--help"] : args));
        foreach (Option option in _result.RootCommandResult.Command.Options)
        {
            if (_result.GetResult(option) is { Implicit: false } given)
            {
                Options[option.Name] = given.IdentifierTokenCount == 1
                    ? string.Concat(given.Tokens.Select(static token => token.Value))
                    : throw ToolException.Usage($"{option.Name} was specified more than once.");
            }
        }

        Values = [.. _result.CommandResult.Children.OfType<ArgumentResult>().SelectMany(static value => value.Tokens).Select(static token => token.Value)];
    }

    /// <summary>Gets the words of the command, such as <c>values get</c>.</summary>
    public string Command => CommandSyntax.NameOf(_result.CommandResult.Command);

    public IReadOnlyList<string> Values { get; }

    /// <summary>Gets the value of each option that was given. A flag has an empty value.</summary>
    public Dictionary<string, string> Options { get; } = [];

    public string FormatHelp() => CommandSyntax.FormatHelp(_result);

    /// <exception cref="ToolException">The command is unknown, has too few or too many values, or does not accept an
    /// option.</exception>
    public void CheckCommand()
    {
        Command command = _result.CommandResult.Command;
        if (Command.Length == 0)
        {
            throw ToolException.Usage(_result.UnmatchedTokens is [var word, ..]
                ? $"'{word}' is not a command. Try nodegroups --help."
                : "A command is missing. Try nodegroups --help.");
        }

        if (Command is "values" or "key" or "cron"
            || (command.Subcommands.Count > 0 && _result.UnmatchedTokens.Count > 0))
        {
            string actions = string.Join('|', command.Subcommands.Select(static action => action.Name));
            throw ToolException.Usage($"Usage: nodegroups {Command} {actions}. {AdviseHelp(command)}");
        }

        if (Options.Keys.FirstOrDefault(option => !CommandSyntax.Takes(Command, option)) is { } foreign)
        {
            throw ToolException.Usage($"The command '{Command}' does not accept {foreign}. {AdviseHelp(command)}");
        }

        // In a call, --group stands for the first value.
        Argument[] expected = [.. command.Arguments.Skip(Command == "call" && Options.ContainsKey("--group") ? 1 : 0)];
        if (_result.UnmatchedTokens.Concat(Values.Skip(expected.Length)).FirstOrDefault() is { } extra)
        {
            throw ToolException.Usage($"Unexpected argument '{extra}'. {AdviseHelp(command)}");
        }

        if (Values.Count < expected.Count(IsRequired))
        {
            IEnumerable<string> names = expected.Select(static value => IsRequired(value) ? value.Name : $"[{value.Name}]");
            throw ToolException.Usage($"Usage: nodegroups {string.Join(' ', names.Prepend(Command))}");
        }
    }

    private static bool IsRequired(Argument value) => value.Arity.MinimumNumberOfValues > 0;

    private static string AdviseHelp(Command command) => $"Try {$"nodegroups {CommandSyntax.NameOf(command)}".TrimEnd()} --help.";

    private static Option? FindOption(Command root, string word) => root.Options.FirstOrDefault(one => one.Name == word.Split('=')[0]);

    /// <summary>
    /// Joins each option with its value. System.CommandLine would give <c>--node=</c> the next word, and would take a
    /// misspelt option for a value, which could then be written to the cluster.
    /// </summary>
    private static List<string> AttachValues(Queue<string> args, Command root)
    {
        List<string> words = [];
        while (args.TryPeek(out string? next) && next != EndOfOptions)
        {
            string word = args.Dequeue();
            if (!word.StartsWith("--", StringComparison.Ordinal))
            {
                words.Add(word);
                continue;
            }

            string[] parts = word.Split('=', 2);
            Option option = FindOption(root, word)
                ?? throw ToolException.Usage(
                    $"{parts[0]} is not an option. {AdviseHelp(root.Parse(words, s_literal).CommandResult.Command)}");
            if (option.Arity.MaximumNumberOfValues == 0)
            {
                words.Add(parts.Length == 1 ? word : throw ToolException.Usage(
                    $"{option.Name} does not take a value."));
                continue;
            }

            // In a script, an empty variable leaves the next option where the value should be.
            string? value = parts.ElementAtOrDefault(1);
            if (value is null && (!args.TryDequeue(out value) || FindOption(root, value) is not null))
            {
                throw ToolException.Usage($"{option.Name} needs a value.");
            }

            words.AddRange(value.Length == 0 ? [option.Name, value] : [$"{option.Name}={value}"]);
        }

        return words;
    }

    private static ParseResult Parse(Queue<string> args)
    {
        Command root = CommandSyntax.Create();
        List<string> words = AttachValues(args, root);
        List<string> rest = [.. args];

        // System.CommandLine does not look for a command after "--".
        while (rest.Count > 1 && root.Parse(words, s_literal).CommandResult.Command.Subcommands.Any(command => command.Name == rest[1]))
        {
            words.Add(rest[1]);
            rest.RemoveAt(1);
        }

        return root.Parse([.. words, .. rest], s_literal);
    }
}
