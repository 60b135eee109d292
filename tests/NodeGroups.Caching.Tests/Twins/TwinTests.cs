using Microsoft.Extensions.Caching.StackExchangeRedis;
using NodeGroups.Tests;

namespace NodeGroups.Caching.Tests;

/// <summary>Makes the same seeded calls with a framework alone, with our line on one instance, and on three. Results,
/// exceptions and the second level must agree after each call, but for the <see cref="IntendedDifferences"/>. With a
/// Redis server, that is the second level, and FusionCache also runs with its backplane.</summary>
[Category(TwinRuns.Category)]
internal sealed class TwinTests
{
    [Test]
    public async Task Application_should_see_the_same_with_our_line_as_without([Values] Framework framework)
    {
        await using Instances alone = new(static _ => { });
        await using Instances cluster = new(static _ => { });
        INode[] one = [(await alone.StartAsync()).Node];
        INode[] three =
            [(await cluster.StartAsync()).Node, (await cluster.StartAsync()).Node, (await cluster.StartAsync()).Node];
        await Task.WhenAll(three.Select(static node => node.All.WaitForMembersAsync(3).AsTask()));
        using RedisCache? redis =
            TwinRuns.Redis is null ? null : new(new RedisCacheOptions { Configuration = TwinRuns.Redis });
        List<Deployment> rivals = [new(Line.NodeGroups, one, redis), new(Line.NodeGroups, three, redis)];
        if (redis is not null && framework == Framework.Fusion)
        {
            rivals.Add(new Deployment(Line.Redis, three, redis));
        }

        foreach (int seed in TwinRuns.Seeds(60))
        {
            Script script = framework == Framework.Hybrid ? new HybridScript(seed) : new FusionScript(seed);
            Step[] steps = script.CreateSteps();
            List<string> expected = await RunAsync(script, steps, new Deployment(Line.None, one, redis));
            foreach (Deployment rival in rivals)
            {
                List<string> found = await RunAsync(script, steps, rival);
                int same = found.Zip(expected).TakeWhile(static pair => pair.First == pair.Second).Count();
                Assert.That(found.ElementAtOrDefault(same), Is.EqualTo(expected.ElementAtOrDefault(same)).NoClip, () =>
                    $"{rival.Line} on {rival.Nodes.Length}, {script.Layout}, after:\n{string.Join('\n', found.Take(same))}\n"
                    + TwinRuns.HowToRepeat(seed));
            }
        }
    }

    /// <summary>It leaves the test's context, so that a gate's continuation runs when the gate opens.</summary>
    private static Task<List<string>> RunAsync(Script script, Step[] steps, Deployment deployment) => Task.Run(async () =>
    {
        await using Twin twin = new(script, deployment);
        List<string> lines = [];
        foreach (Step step in steps)
        {
            lines.Add($"{step.Text} on {step.Instance} -> {await twin.RunAsync(step)} [{twin.DescribeSecondLevel()}]");
        }

        return lines;
    });
}
