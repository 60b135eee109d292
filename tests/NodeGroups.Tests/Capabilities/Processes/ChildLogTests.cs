using System.Reflection;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Processes;
using NodeGroups.Runtime;
using NodeGroups.Tests.Values;

namespace NodeGroups.Tests.Processes;

/// <summary>Which log entries a child sends, and how its parent reads them.</summary>
internal sealed class ChildLogTests
{
    [Test]
    public void Child_should_send_only_exceptions_and_the_counts_of_their_category()
    {
        List<ChildLogEntry> sent = [];
        using ExceptionLoggerFactory loggers = new(sent.Add);
        ILogger node = loggers.CreateLogger(LogCategories.Node);
        ILogger transport = loggers.CreateLogger(LogCategories.Transport);

        NodeLog.SelfRefuted(node);
        NodeLog.NoticesLeftOut(node, 3, "RumorLost");
        NodeLog.LinesLost(node, 4, "the logger is slower than the node");
        CallLog.FailuresLeftOut(loggers.CreateLogger(LogCategories.Calls), 5);
        GossipLog.StrategyFailed(node, "OnTick", new MuteException());
        NodeLog.NoticesLeftOut(node, 6, "StrategyFailed");
        NodeLog.SelfRefuted(node);
        NodeLog.NoticesLeftOut(transport, 7, "failed dials");

        Assert.That(
            sent.Select(static entry => $"{entry.EventId} {entry.Level}"),
            Is.EqualTo(["1022 Warning", "1301 Warning", "1201 Error", "1014 Warning"]));
    }

    [Test]
    public void Exception_after_a_cancellation_should_reach_the_parent_without_a_warning()
    {
        List<ChildLogEntry> sent = [];
        using ExceptionLoggerFactory loggers = new(sent.Add);

        CallLog.HandlerFailedLate(loggers.CreateLogger(LogCategories.Calls), "sell", default, new IOException("late"));

        FakeLogRecord record = Transfer(sent.Single());
        Assert.That((record.Id.Id, record.Level), Is.EqualTo((1516, LogLevel.Information)));
        Assert.That(record.Exception?.Message, Does.EndWith("late"));
    }

    /// <summary>A child recognizes a count by the name of its log method.</summary>
    [Test]
    public void Every_count_of_suppressed_warnings_should_have_a_name_that_a_child_recognizes()
    {
        string[] phrases = ["suppressed", "left out", "not logged"];
        const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        string[] counts =
        [
            .. from type in typeof(Node).Assembly.GetTypes()
               from method in type.GetMethods(Static)
               let line = method.GetCustomAttribute<LoggerMessageAttribute>()
               where line is { Level: >= LogLevel.Warning }
               where phrases.Any(phrase => line.Message.Contains(phrase, StringComparison.OrdinalIgnoreCase))
               where method.GetParameters().Any(static parameter => parameter.ParameterType == typeof(long))
               where method.GetParameters().All(static parameter => parameter.ParameterType != typeof(Exception))
               select line.EventName ?? method.Name,
        ];

        Assert.That(counts, Has.Length.GreaterThan(8));
        Assert.That(counts.Where(static name => !ExceptionLoggerFactory.IsCount(name)), Is.Empty);
    }

    [Test]
    public void Parent_should_read_a_long_exception_unchanged([Values(" ", "%", "€", "x😀")] string filler)
    {
        string text = string.Concat(Enumerable.Repeat(filler, 5000));
        string exception = $"{text}{Environment.NewLine}   at Shop.Sell()";

        FakeLogRecord record = Transfer(new ChildLogEntry(1201, LogLevel.Error, text, exception));

        Assert.That((record.Id.Id, record.Level), Is.EqualTo((1513, LogLevel.Error)));
        Assert.That(record.Exception?.ToString(), Is.EqualTo(exception));
    }

    [Test]
    public void Huge_message_should_not_displace_the_stack_trace()
    {
        string exception = $"Huge: \u001b{new string('x', 1_000_000)}\n   at Shop.Sell()";

        string? logged = Transfer(new ChildLogEntry(1300, LogLevel.Warning, "Failed.", exception)).Exception?.ToString();

        Assert.That(logged, Does.StartWith("Huge: \ufffdx").And.EndWith("at Shop.Sell()"));
        Assert.That(logged, Has.Length.LessThan(33 * 1024));
    }

    [Test]
    public void Parent_should_limit_the_exceptions_of_a_child_and_count_the_rest()
    {
        FakeTimeProvider time = new();
        FakeLogger logger = new();
        ChildLogReader reader = new("worker", logger, time);
        string[] lines = [.. ChildLogFormat.Write(new ChildLogEntry(1300, LogLevel.Warning, "Failed.", "IOException"))];

        for (int i = 0; i < ChildLogReader.ExceptionLimit + 7; i++)
        {
            Array.ForEach(lines, line => reader.TryRead(line));
        }

        time.Advance(TimeSpan.FromSeconds(2));

        Assert.That(logger.Collector.Count, Is.EqualTo(ChildLogReader.ExceptionLimit + 1));
        Assert.That(logger.LatestRecord.Message, Does.StartWith("Suppressed 7 similar messages"));
    }

    [TestCase("exception-part=%Z")]
    [TestCase("log-event=x log-text=Failed.")]
    [TestCase("log-event=1300")]
    public void Parent_should_ignore_a_damaged_message(string line)
    {
        FakeLogger logger = new();

        bool isRead = new ChildLogReader("worker", logger, new FakeTimeProvider()).TryRead(line);

        Assert.That((isRead, logger.Collector.Count), Is.EqualTo((false, 0)));
    }

    private static FakeLogRecord Transfer(ChildLogEntry entry)
    {
        FakeLogger logger = new();
        ChildLogReader reader = new("worker", logger, new FakeTimeProvider());
        foreach (string line in ChildLogFormat.Write(entry))
        {
            byte[] bytes = Encoding.UTF8.GetBytes(line);
            Assert.That(bytes.Length + ChildMessage.Prefix.Length + 2, Is.LessThan(OutputPump.LineBytesLimit));
            Assert.That(ChildMessageFormat.Instance.FromLine(line), Is.Null, "An older parent must ignore the line.");
            Assert.That(reader.TryRead(Encoding.UTF8.GetString(bytes)));
        }

        return logger.Collector.GetSnapshot().Single();
    }
}
