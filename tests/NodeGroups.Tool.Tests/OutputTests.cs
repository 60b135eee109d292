using System.Diagnostics;
using System.Text;
using NodeGroups.Harness;

namespace NodeGroups.Tool.Tests;

/// <summary>The command in pipes, and with an output that cannot be written.</summary>
public sealed class OutputTests
{
    [TestCase("status")]
    [TestCase("members --json")]
    [TestCase("watch")]
    [TestCase("ping web-2")]
    [TestCase("call all test.double 1")]
    [TestCase("send all test.news 1")]
    [TestCase("stop web-2")]
    [TestCase("key new")]
    [TestCase("--help")]
    [TestCase("--version")]
    public async Task Output_that_fails_should_not_be_blamed_on_the_node(string line)
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        using FailingWriter full = new(new IOException("No space left on device"));
        using StringWriter error = new();
        string[] args = [.. line.Split(' '), "--node", cluster[0].Address.ToString()];

        int exitCode = await ToolProgram.RunAsync(args, full, error, static _ => null, CancellationToken.None);

        Assert.That(exitCode, Is.EqualTo(5));
        Assert.That(error.ToString(), Does.Contain("The output cannot be written: No space left on device."));
    }

    [Test]
    public async Task Unexpected_exception_should_end_with_an_exit_code()
    {
        using FailingWriter odd = new(new NotSupportedException("odd"));
        using StringWriter error = new();

        int exitCode = await ToolProgram.RunAsync(["key", "new"], odd, error, static _ => null, CancellationToken.None);

        Assert.That(exitCode, Is.EqualTo(70));
        Assert.That(error.ToString(), Does.Contain("NotSupportedException: odd"));
    }

    [Platform("Linux")]
    [TestCase("key new >/dev/full", 5, "The output cannot be written: No space left on device.\n")]
    [TestCase("key new >&-", 5, "The output cannot be written: The stream is closed.\n")]
    [TestCase("key new <&- >&-", 5, "The output cannot be written: The stream is closed.\n")]
    [TestCase("key new 1</dev/null", 5, "The output cannot be written: Bad file descriptor.\n")]
    [TestCase("key new >/dev/full 2>&1", 5, "")]
    [TestCase("nonsense 2>/dev/full", 2, "")]
    [TestCase("nonsense 2>&-", 2, "")]
    [Category("Slow")]
    public async Task Redirection_that_fails_should_end_with_an_exit_code(string line, int exitCode, string error)
    {
        using Process command = StartInShell(line);

        Assert.That(await EndOfAsync(command), Is.EqualTo((exitCode, error)));
    }

    [Test]
    [Platform("Linux")]
    [Category("Slow")]
    public async Task Watch_should_end_quietly_when_its_reader_has_ended()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        using Process command = StartInShell($"watch --node {cluster[0].Address}");
        string? first = await command.StandardOutput.ReadLineAsync();
        command.StandardOutput.Close();

        Assert.That(await EndOfAsync(command), Is.EqualTo((0, "")));
        Assert.That(first, Does.EndWith("joined"));
    }

    private static Process StartInShell(string line) => OwnedProcess.Launch(
        new ProcessStartInfo("/bin/sh", ["-c", $"exec dotnet \"$0\" {line}", typeof(ToolProgram).Assembly.Location])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["LC_ALL"] = "C" },
        });

    private static async Task<(int ExitCode, string Error)> EndOfAsync(Process command)
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        await using CancellationTokenRegistration killing = safety.Token.Register(command.Kill);
        string error = await command.StandardError.ReadToEndAsync();
        await command.WaitForExitAsync();
        return (command.ExitCode, error);
    }

    private sealed class FailingWriter(Exception failure) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => throw failure;
    }
}
