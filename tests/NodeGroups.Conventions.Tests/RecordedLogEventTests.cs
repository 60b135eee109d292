using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Conventions.Tests;

/// <summary>Filters, alerts and queries depend on everything of a log event but its text, so a file records all
/// that.</summary>
public sealed partial class RecordedLogEventTests
{
    private const string RecordPath = "tests/NodeGroups.Conventions.Tests/LogEvents.txt";
    private const string Separator = " | ";
    private const int CategoryColumn = 3;

    private const string Header = """
        # ID | name | level | categories | properties
        # The level "Varies" is chosen by the caller. A node adds the property Node to the events that it logs.
        # Write the categories of a new event yourself. NODEGROUPS_ACCEPT=1 keeps them, and writes the other columns.
        """;

    [Test]
    public void Log_events_should_be_the_approved_ones()
    {
        Dictionary<string, string> categories = ReadCategoriesById();
        string[] received = [.. Packages.LogMethods.Select(method => Describe(method, categories))
            .Order(StringComparer.Ordinal)];
        if (Repository.Accepts)
        {
            File.WriteAllText(
                Repository.Full(RecordPath), $"{Header.ReplaceLineEndings("\n")}\n{string.Join('\n', received)}\n");
        }

        Assert.That(
            received,
            Is.EquivalentTo(ReadRows()),
            $"The log events differ from {RecordPath}. A released event must not change. To accept a new event, run: "
            + $"{Repository.AcceptVariable}=1 dotnet test tests/NodeGroups.Conventions.Tests");
    }

    /// <summary>The creator of a logger chooses the category, so the log methods do not reveal it.</summary>
    [Test]
    public void Recorded_categories_should_be_those_of_the_loggers_that_the_packages_create()
    {
        Type constants = Packages.Core.GetType("NodeGroups.LogCategories", throwOnError: true)!;
        IEnumerable<object?> created = Repository.Files(["src"], ".cs")
            .SelectMany(path => CreatedLogger().Matches(Repository.Read(path)))
            .Select(match => match.Groups["literal"].Success
                ? match.Groups["literal"].Value
                : constants.GetField(match.Groups["constant"].Value)!.GetRawConstantValue());

        Assert.That(
            ReadCategoriesById().Values.SelectMany(list => list.Split(", ")).Distinct(),
            Is.EquivalentTo(created.Distinct()),
            $"Each event in {RecordPath} needs its categories, and a released category must not change.");
    }

    private static string[] ReadRows() => [.. Repository.ReadLines(RecordPath).Where(line => !line.StartsWith('#'))];

    private static Dictionary<string, string> ReadCategoriesById() =>
        ReadRows().Select(row => row.Split(Separator)).ToDictionary(cells => cells[0], cells => cells[CategoryColumn]);

    private static string Describe(MethodInfo method, Dictionary<string, string> categories)
    {
        RecordingLogger logged = Invoke(method);
        string id = $"{logged.Event.Id}";
        bool hasLevel = method.GetCustomAttribute<LoggerMessageAttribute>()!.Level != LogLevel.None;
        return string.Join(
            Separator,
            id,
            logged.Event.Name,
            hasLevel ? $"{logged.Level}" : "Varies",
            categories.GetValueOrDefault(id, "?"),
            logged.Properties.Length == 0 ? "-" : string.Join(", ", logged.Properties));
    }

    /// <summary>Runs the generated code, which takes a property's name from the template or from a parameter.</summary>
    private static RecordingLogger Invoke(MethodInfo method)
    {
        RecordingLogger logger = new();
        object? target = null;
        if (!method.IsStatic)
        {
            target = RuntimeHelpers.GetUninitializedObject(method.DeclaringType!);
            method.DeclaringType!.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
                .Single(field => field.FieldType == typeof(ILogger))
                .SetValue(target, logger);
        }

        method.Invoke(
            target, [.. method.GetParameters().Select(one => one.ParameterType == typeof(ILogger) ? logger : null)]);
        return logger;
    }

    [GeneratedRegex("""CreateLogger\(\s*(?:"(?<literal>[^"]*)"|LogCategories\.(?<constant>\w+))""")]
    private static partial Regex CreatedLogger();

    private sealed class RecordingLogger : ILogger
    {
        public EventId Event { get; private set; }

        public LogLevel Level { get; private set; }

        public string[] Properties { get; private set; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            Event = eventId;
            Level = logLevel;
            Properties = [.. ((IEnumerable<KeyValuePair<string, object?>>)state!)
                .Select(property => property.Key)
                .Where(name => name != "{OriginalFormat}")
                .Order(StringComparer.Ordinal)];
        }
    }
}
