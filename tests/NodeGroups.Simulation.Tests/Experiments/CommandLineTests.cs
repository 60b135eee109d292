using NodeGroups.Experiments;
using NodeGroups.Trials;

namespace SimulationTests.Experiments;

/// <summary>The experiments and trials print their help, and refuse wrong usage before they run.</summary>
public sealed class CommandLineTests
{
    [TestCase("help secured")]
    [TestCase("secured --help")]
    [TestCase("secured --nodes 0 -h")]
    public void Help_should_show_bounds_defaults_and_details(string arguments)
    {
        (int code, string output, string error) = Run(arguments);

        Assert.That((code, error), Is.EqualTo((0, "")));
        Assert.That(output, Does.Contain("from 3 to 500. [default: 100]").And.Contain("plain and secured clusters"));
    }

    [TestCase("help")]
    [TestCase("--help")]
    [TestCase("help nope")]
    public void Overview_should_list_the_experiments_without_details(string arguments)
    {
        (int code, string output, _) = Run(arguments);

        Assert.That(code, Is.Zero);
        Assert.That(output, Does.Contain("streams").And.Not.Contain("plain and secured clusters"));
    }

    [Test]
    public void Trials_should_have_an_overview_of_their_own()
    {
        using StringWriter output = new();

        Assert.That(TrialProgram.Run(["help"], output, TextWriter.Null), Is.Zero);
        Assert.That(output.ToString(), Does.Contain("long-run"));
    }

    [TestCase("", "command")]
    [TestCase("nope", "'nope'")]
    [TestCase("spread --strategy push --nope", "'--nope'")]
    [TestCase("spread --strategy push --nodes", "--nodes")]
    [TestCase("spread --strategy push --nodes 3 --nodes 4", "--nodes")]
    [TestCase("spread --strategy push --nodes=x", "--nodes 'x' is not a number")]
    [TestCase("spread --strategy push --nodes @x", "--nodes '@x' is not a number")]
    [TestCase("spread --strategy push --loss 1", "--loss is a number from 0 to below 1, not 1.")]
    [TestCase("spread --strategy push --loss NaN", "--loss is a number from 0 to below 1, not NaN.")]
    [TestCase("spread --strategy push --json true", "'true'")]
    [TestCase("spread", "--strategy")]
    [TestCase("spread --strategy push --plot --json", "--plot needs a value.")]
    [TestCase("spread --strategy ring --mode die", "--mode belongs to push")]
    [TestCase("spread --strategy push --rumors 1", "--rumors belongs to the shipped code")]
    [TestCase("streams --case burst --seconds 10", "--seconds is not an option of the case burst.")]
    [TestCase("streams --case stopped --nodes 17", "--nodes is at most 16")]
    public void Wrong_usage_should_end_with_code_2_and_its_cause(string arguments, string cause)
    {
        (int code, string output, string error) = Run(arguments);

        Assert.That((code, output), Is.EqualTo((2, "")));
        Assert.That(error, Does.Contain(cause));
    }

    /// <summary>Runs the program, and returns its output as one line, because the help wraps at the width of a
    /// terminal.</summary>
    private static (int Code, string Output, string Error) Run(string arguments)
    {
        using StringWriter output = new();
        using StringWriter error = new();
        int code = ExperimentProgram.Run(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries), output, error);
        string[] words = output.ToString().Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        return (code, string.Join(' ', words), error.ToString());
    }
}
