namespace NodeGroups.Testing.Tests;

/// <summary>What can travel to the process of a run, and what is refused before one starts.</summary>
public sealed class RequestTests
{
    private readonly string _field = "state";

    private static IEnumerable<TestCaseData> Untransportable =>
    [
        Case("a delegate", (Action)(() => { })),
        Case("private state", new Random(1)),
        Case("object", (object)1),
        Case("objects in a list", new List<object> { 1 }),
        Case("a derived type", (Shape)new Circle(1, 2)),
        Case("a derived type in a list", new List<Shape> { new Circle(1, 2) }),
        Case("a stack, which turns over", new Stack<int>([1, 2])),
    ];

    [Test]
    public void Captured_variables_should_be_listed()
    {
        (int count, string name) = (1, "w1");

        Assert.That(
            () => { _ = TestCluster.RunAsync(1, cluster => cluster.StartAsync(name + count + _field)); },
            Throws.ArgumentException.With.Message.Contains("count").And.Message.Contains("name")
                .And.Message.Contains("this (RequestTests)"));
    }

    [Test]
    public void Captured_this_should_be_named() => Assert.That(
        () => { _ = TestCluster.RunAsync(1, cluster => cluster.StartAsync(_field)); },
        Throws.ArgumentException.With.Message.Contains("cannot capture: this (RequestTests)."));

    [Test]
    public void No_seed_should_be_refused() => Assert.That(
        () => { _ = TestCluster.RunManyAsync([], static _ => Task.CompletedTask); },
        Throws.ArgumentException.With.Message.Contains("at least one seed"));

    [TestCaseSource(nameof(Untransportable))]
    public void Argument_that_would_change_should_be_refused(Action run) =>
        Assert.That(() => run(), Throws.ArgumentException.With.Message.Contains("cannot be passed as JSON"));

    [Test]
    public Task Plain_values_should_arrive() => TestCluster.RunAsync(
        seed: 1,
        (Text: new string('ü', 200_000), Shapes: (IReadOnlyList<Shape>)[new(double.NaN)], Pair: ((int, int)?)(1, 2)),
        static (_, argument) =>
        {
            Assert.That(argument.Text, Is.EqualTo(new string('ü', 200_000)));
            Assert.That((argument.Shapes.Single(), argument.Pair), Is.EqualTo((new Shape(double.NaN), (1, 2))));
            return Task.CompletedTask;
        });

    [Test]
    public void Seeds_should_survive_the_command_line()
    {
        int[] seeds = [int.MaxValue, int.MinValue, -2, -1, 0, 7, 7, 8];
        string[] arguments = new RunRequest(new ScenarioName("a", "b", "c"), seeds, null).ToArguments();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(arguments[^1], Is.EqualTo("2147483647,-2147483648,-2..0,7,7..8"));
            Assert.That(RunRequest.Parse(arguments).Seeds, Is.EqualTo(seeds));
            Assert.That(() => RunRequest.Parse([.. arguments[..^1], "9..1"]), Throws.TypeOf<FormatException>());
        }
    }

    private static TestCaseData Case<T>(string name, T argument) =>
        new TestCaseData((Action)(() => _ = TestCluster.RunAsync(1, argument, static (_, _) => Task.CompletedTask)))
            .SetArgDisplayNames(name);

    private record Shape(double Size);

    private sealed record Circle(double Size, double Radius) : Shape(Size);
}
