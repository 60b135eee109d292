namespace NodeGroups.Tool.Tests;

/// <summary>The lines that scripts have written for earlier releases mean the same today.</summary>
internal sealed class ArgumentTests
{
    private static readonly Dictionary<string, string> s_nothing = [];

    [TestCase("values set limits eu -5", "values set", "limits eu -5")]
    [TestCase("values set flags dark --json true", "values set", "flags dark true")]
    [TestCase("--group shop values --check set a b 1", "values set", "a b 1")]
    [TestCase("--cluster status values get list get", "values get", "list get")]
    [TestCase("values get users @alice", "values get", "users @alice")]
    [TestCase("values get /h -?", "values get", "/h -?")]
    [TestCase("values get map -- --json", "values get", "map --json")]
    [TestCase("-- values get map --help", "values get", "map --help")]
    [TestCase("send all news [1,2]", "send", "all news [1,2]")]
    [TestCase("call --group shop count", "call", "count")]
    [TestCase("--node= ping web-1", "ping", "web-1")]
    [TestCase("cache clear --prefix --old", "cache clear", "")]
    [TestCase("cache clear --prefix=--node=old", "cache clear", "")]
    [TestCase("values get help key", "values get", "help key")]
    public void Line_should_have_its_command_and_values(string line, string command, string values)
    {
        Arguments arguments = new(line.Split(' '), s_nothing.GetValueOrDefault);

        Assert.That(arguments.Command, Is.EqualTo(command));
        Assert.That(string.Join(' ', arguments[0], arguments[1], arguments[2]).TrimEnd(), Is.EqualTo(values));
    }

    [TestCase("values set map --jsno 1", "--jsno is not an option. Try nodegroups values set --help.")]
    [TestCase("values set map key --json=1", "--json does not take a value.")]
    [TestCase("status --node", "--node needs a value.")]
    [TestCase("status --node a:1 --node b:1", "--node was specified more than once.")]
    [TestCase("status --all", "The command 'status' does not accept --all.")]
    [TestCase("cache clear --prefix= --json", "--prefix is empty.")]
    [TestCase("cache clear --prefix --json", "--prefix needs a value.")]
    [TestCase("cache clear --prefix --timeout=9", "--prefix needs a value.")]
    [TestCase("cache clear pages:", "Unexpected argument 'pages:'. Try nodegroups cache clear --help.")]
    [TestCase("call web-1", "Usage: nodegroups call NODE|GROUP METHOD [JSON]")]
    [TestCase("call --group shop", "Usage: nodegroups call METHOD [JSON]")]
    [TestCase("cache claer --all", "Usage: nodegroups cache clear.")]
    [TestCase("call --group shop web-1 count 1", "Unexpected argument '1'.")]
    [TestCase("web-1 call web-2 count", "Unexpected argument 'web-1'.")]
    [TestCase("stauts", "'stauts' is not a command.")]
    public void Wrong_line_should_name_its_fault(string line, string problem) => Assert.That(
        () => new Arguments(line.Split(' '), s_nothing.GetValueOrDefault), Throws.TypeOf<ToolException>().With.Message.StartsWith(problem));

    [TestCase("values set", "nodegroups values set <MAP> <KEY> <JSON>", "--check", "--prefix")]
    [TestCase("cache clear", "nodegroups cache clear", "--prefix <TEXT>", "--group")]
    [TestCase("ping", "nodegroups ping <NODE>", "--timeout <SECONDS>", "--all")]
    public async Task Help_of_a_command_should_show_only_what_that_takes(string command, string usage, string own, string foreign)
    {
        ToolRun help = await ToolRun.OfAsync(s_nothing, [.. command.Split(' '), "-h"]);

        Assert.That(help.ExitCode, Is.Zero);
        Assert.That(help.Output, Does.Contain(usage).And.Contain(own).And.Not.Contain(foreign));
        Assert.That(help.Lines, Is.All.Length.LessThanOrEqualTo(80));
    }

    [Test]
    public async Task Word_help_should_mean_the_option() => Assert.That(
        (await ToolRun.OfAsync(s_nothing, "help", "values", "set")).Output, Does.Contain("nodegroups values set <MAP> <KEY> <JSON>"));

    [TestCase("{0}")]
    [TestCase("status --node {0}")]
    [TestCase("status --key={0}")]
    [TestCase("status --help {0}")]
    [TestCase("key show {0}", 1)]
    [TestCase("status --key-file={0}", 7)]
    public async Task Error_should_never_show_a_key(string line, int lostCharacters = 0)
    {
        string key = ClusterSecurity.CreateKey()[lostCharacters..];

        ToolRun run = await ToolRun.OfAsync(s_nothing, line.Replace("{0}", key, StringComparison.Ordinal).Split(' '));

        Assert.That(run.ExitCode, Is.EqualTo(2));
        Assert.That(run.Output + run.Error, Does.Not.Contain(key[^20..]));
    }
}
