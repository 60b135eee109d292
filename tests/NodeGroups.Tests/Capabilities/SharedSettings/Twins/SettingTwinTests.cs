using Microsoft.Extensions.Hosting;

namespace NodeGroups.Tests;

/// <summary>An application with shared settings sees what it would see alone, with files that were edited to the same
/// effect.</summary>
/// <remarks>
/// These differences are intended, and docs/reference/values.md lists them:
/// <list type="number">
/// <item>A value that breaks options or flags is left out, so that a slip stops no instance. The control holds it
/// back.</item>
/// <item>A hidden setting of a file is bound as null, because one source cannot delete another's key. So the options
/// have defaults only for what no file has.</item>
/// <item>With merging by id, null or a list removes no flag of a file, because the library reads each source alone.
/// The generator writes neither null nor [] there.</item>
/// </list>
/// </remarks>
[Category(TwinRuns.Category)]
internal sealed class SettingTwinTests
{
    private const int Steps = 6;

    /// <summary>Is ahead of the nodes' clocks, because a removal is stamped above their own writes, too.</summary>
    private static readonly DateTimeOffset s_future = new(3000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Test]
    public Task Instances_should_agree_with_the_framework_alone_for_one_seed() => RunAsync(TwinRuns.FirstSeed);

    [Test]
    [Category("Slow")]
    public async Task Instances_should_agree_with_the_framework_alone()
    {
        foreach (int seed in TwinRuns.Seeds(usualCount: 20))
        {
            await RunAsync(seed);
        }
    }

    private static async Task RunAsync(int seed)
    {
        Random random = new(seed);
        bool mergesById = seed % 2 == 0;
        SettingGenerator generator = new(random, mergesById);
        string[] files = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => generator.NextFile())];
        SettingControl control = new(files, mergesById);
        await using SharingFarm one = new(AddShop) { Clock = s_future };
        await using SharingFarm three = new(AddShop) { Clock = s_future };
        await control.StartAsync();
        await one.StartAsync();
        await three.StartAsync();
        await three.StartAsync();
        await CompareAsync();

        int lateStart = random.Next(1, Steps);
        for (int step = 0; step < Steps; step++)
        {
            // Two writes overlap: each reaches its own instance before that hears of the other.
            int writes = control.RefusedKeys.Length == 0 ? random.Next(1, 3) : 1;
            foreach (IServiceProvider instance in three.Instances.OrderBy(_ => random.Next()).Take(writes))
            {
                // Among more than two refused writes, several choices could be right.
                SettingWrite write = control.RefusedKeys is [_, _] refused
                    ? generator.NextWriteOf(refused[random.Next(2)])
                    : generator.NextWrite();
                await control.WriteAsync(write);
                await one.SetAsync(write.Key, write.Json);
                await three.WriteAtAsync(instance, write.Key, write.Json);
            }

            await three.SettleAsync();
            if (step == lateStart)
            {
                await three.StartAsync();
            }

            await CompareAsync();
        }

        void AddShop(HostApplicationBuilder builder)
        {
            TwinShop.AddFiles(builder.Configuration, files);
            builder.AddSharedConfiguration(TwinShop.SharedSections);
            TwinShop.AddServices(builder.Services, mergesById);
        }

        async Task CompareAsync()
        {
            foreach ((int number, IServiceProvider instance) in one.Instances.Concat(three.Instances).Index())
            {
                List<string> seen;
                try
                {
                    seen = await TwinShop.ObserveAsync(instance);
                }
                catch (Exception exception)
                {
                    seen = [exception.Message];
                }

                int refused = SharingFarm.CopyOf(instance).Report.RejectedSettings;
                if (!seen.SequenceEqual(control.Seen) || refused != control.RefusedKeys.Length)
                {
                    Assert.Fail($"""
                        Instance {number} (0 is alone) refuses {refused}, and the control {control.RefusedKeys.Length}.
                        Only the instance sees: {string.Join("; ", seen.Except(control.Seen))}
                        Only the control sees: {string.Join("; ", control.Seen.Except(seen))}
                        Files, merged by {(mergesById ? "id" : "index")}:
                        {string.Join('\n', files)}
                        Writes:
                        {string.Join('\n', control.Writes)}
                        {TwinRuns.HowToRepeat(seed)}
                        """);
                }
            }
        }
    }
}
