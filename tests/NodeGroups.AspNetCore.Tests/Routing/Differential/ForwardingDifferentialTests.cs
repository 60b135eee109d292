using NodeGroups.Conventions.Tests;
using NodeGroups.Tests;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>Kestrel is the oracle: a request through another instance must look like one that reaches its holder
/// directly, to the client and to the application. <see cref="AcceptedDifference"/> lists the exceptions.</summary>
[Category("Slow")]
internal sealed class ForwardingDifferentialTests
{
    private const int CasesPerSeed = 16;

    [Test]
    public async Task Pipeline_should_show_only_listed_differences(
        [ValueSource(typeof(Pipeline), nameof(Pipeline.Fixed))] Pipeline pipeline)
    {
        // The first pipeline that fits a case must show what the case expects, and the others take turns.
        Protocol[] ChooseProtocols(Case one, int index) => Pipeline.Fixed.First(one.Fits).Name == pipeline.Name
            ? [Protocol.Http1WithTls, Protocol.Http2]
            : [(index + pipeline.Parts.Length) % 2 == 0 ? Protocol.Http1WithTls : Protocol.Http2];
        List<Comparison> runs = await Comparison.RunAsync(pipeline, [.. Case.All.Where(one => one.Fits(pipeline))
            .SelectMany((one, index) => ChooseProtocols(one, index).Select(protocol => (one, protocol)))]);

        foreach (Comparison run in runs.Where(
            run => run.Protocol != Protocol.Http2 && Pipeline.Fixed.First(run.Case.Fits).Name == pipeline.Name))
        {
            Assert.That(run.Direct.ToString(), Does.Contain(run.Case.Expected), run.Case.Name);
        }

        AssertNoOtherDifference(runs, "");
    }

    [Test]
    [Soak]
    public async Task Pipeline_should_show_only_listed_differences_with_each_protocol(
        [ValueSource(typeof(Pipeline), nameof(Pipeline.Fixed))] Pipeline pipeline)
    {
        // A template only redirects a request without TLS.
        IEnumerable<Protocol> protocols =
            Enum.GetValues<Protocol>().Where(one => one != Protocol.Http1 || !pipeline.Has("https"));

        List<Comparison> runs = await Comparison.RunAsync(
            pipeline,
                [.. from one in Case.All where one.Fits(pipeline) from protocol in protocols select (one, protocol)]);

        AssertNoOtherDifference(runs, "");
    }

    [Test]
    [Category(TwinRuns.Category)]
    public async Task Seeded_pipelines_should_show_only_listed_differences()
    {
        foreach (int seed in TwinRuns.Seeds(10))
        {
            Random random = new(seed);
            Pipeline pipeline = Pipeline.Create(random);
            Case[] cases = [.. Case.All.Where(one => one.Fits(pipeline))];
            random.Shuffle(cases);

            List<Comparison> runs = await Comparison.RunAsync(
                pipeline, [.. cases.Take(CasesPerSeed).Select(one => (one, (Protocol)random.Next(3)))]);

            AssertNoOtherDifference(runs, TwinRuns.HowToRepeat(seed));
        }
    }

    [Test]
    public async Task Listed_difference_should_occur_and_have_a_row_in_the_guide(
        [ValueSource(typeof(AcceptedDifference), nameof(AcceptedDifference.All))] AcceptedDifference listed)
    {
        Pipeline pipeline = Pipeline.Fixed.Single(one => one.Name == listed.Pipeline);
        Case example = Case.All.Single(one => one.Name == listed.Case);

        Comparison run = (await Comparison.RunAsync(pipeline, [(example, Protocol.Http1WithTls)])).Single();

        AcceptedDifference.All.Where(other => other != listed).ToList().ForEach(other => other.Remove(run));
        Assert.That(run.FindDifferences(), Is.Not.Empty);
        Assert.That(Repository.Read("docs/routing.md"), Does.Contain($"\n| {listed.Name} |"));
    }

    private static void AssertNoOtherDifference(List<Comparison> runs, string advice)
    {
        runs.ForEach(static run => AcceptedDifference.All.ToList().ForEach(difference => difference.Remove(run)));
        string differences = string.Join('\n', runs.SelectMany(static run => run.FindDifferences()));
        Assert.That(differences.Length, Is.Zero, $"The pipeline is: {runs[0].Pipeline}\n{differences}\n{advice}");
    }
}
