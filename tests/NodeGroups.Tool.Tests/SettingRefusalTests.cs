namespace NodeGroups.Tool.Tests;

/// <summary>The command shows a refused setting through any node, and the setting does no harm.</summary>
public sealed class SettingRefusalTests
{
    private static readonly string[] s_setMax = ["values", "set", "configuration", "Limits:Max"];

    [Test]
    public async Task Refused_value_should_fail_and_be_marked([Values] bool isQueriedNodeSharing)
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);
        await using SharingShop shop = await SharingShop.StartAsync(cluster[0]);
        await cluster[0].All.WaitForMembersAsync(3);
        INode queried = isQueriedNodeSharing ? shop.Node : cluster[0];

        ToolRun good = await ToolRun.OfAsync(queried, [.. s_setMax, "20"]);
        ToolRun unmarked = await ToolRun.OfAsync(queried, "values", "list", "configuration");
        ToolRun wrong = await ToolRun.OfAsync(queried, [.. s_setMax, "-1"]);
        ToolRun table = await ToolRun.OfAsync(queried, "values", "list", "configuration");
        ToolRun json = await ToolRun.OfAsync(queried, "values", "list", "configuration", "--json");

        Assert.That((good.ExitCode, wrong.ExitCode, table.ExitCode), Is.EqualTo((0, 1, 0)));
        Assert.That(good.Output, Does.Contain("Effect on shop:").And.Contain("\"10\" -> \"20\""));
        Assert.That(wrong.Error, Does.StartWith("shop did not apply the change").And.Contain("Max is negative."));
        Assert.That(unmarked.Lines[0], Does.EndWith("VALUE"));
        Assert.That(table.Output, Does.Contain("REJECTED BY").And.Contain("Max is negative."));
        Assert.That(json.Json.Single().GetProperty("refusal").GetString(), Does.StartWith("shop: "));
    }

    [Test]
    public async Task Check_should_write_only_an_accepted_value([Values] bool isQueriedNodeSharing)
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(1);
        await using SharingShop shop = await SharingShop.StartAsync(cluster[0]);
        await cluster[0].All.WaitForMembersAsync(2);
        INode queried = isQueriedNodeSharing ? shop.Node : cluster[0];

        ToolRun good = await ToolRun.OfAsync(queried, [.. s_setMax, "20", "--check"]);
        ToolRun wrong = await ToolRun.OfAsync(queried, [.. s_setMax, "-1", "--check"]);
        ToolRun foreign = await ToolRun.OfAsync(queried, "values", "set", "configuration", "Limts", "1", "--check");
        ToolRun list = await ToolRun.OfAsync(queried, "values", "list", "configuration", "--json");

        Assert.That((good.ExitCode, wrong.ExitCode, foreign.ExitCode), Is.EqualTo((0, 1, 1)));
        Assert.That(wrong.Error, Does.StartWith("Nothing was written.").And.Contain("Max is negative."));
        Assert.That(list.Json.Single().GetProperty("value").GetInt32(), Is.EqualTo(20));
    }

    [TestCase("values set limits eu 1 --check")]
    [TestCase("values set configuration Limits 1 --group orders --check")]
    [TestCase("values remove configuration Limits --check")]
    public async Task Check_should_be_only_for_setting_a_shared_setting(string command)
    {
        await using SharingShop shop = await SharingShop.StartAsync();

        Assert.That((await ToolRun.OfAsync(shop.Node, command.Split(' '))).ExitCode, Is.EqualTo(2));
    }

    [Test]
    public async Task Write_that_no_application_judges_should_say_so()
    {
        await using ToolCluster cluster = await ToolCluster.StartAsync(2);

        ToolRun run = await ToolRun.OfAsync(cluster[0], [.. s_setMax, "-1"]);

        Assert.That(run.Lines[^1], Does.EndWith("so the change was not validated."));
        Assert.That(run.ExitCode, Is.Zero);
    }

    [Test]
    public async Task Value_that_a_listener_refuses_should_show_no_effect()
    {
        await using SharingShop shop = await SharingShop.StartAsync();
        shop.Monitor.OnChange((limits, _) => ArgumentOutOfRangeException.ThrowIfEqual(limits.Max, 13));

        ToolRun run = await shop.SetAsync("Limits:Max", "13");

        Assert.That(run.Output, Does.Not.Contain("->"));
        Assert.That(run.ExitCode, Is.EqualTo(1));
    }

    [Test]
    public async Task Slip_in_one_flag_should_not_undo_the_stop_of_another_at_a_start()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory();
        try
        {
            await using (SharingShop first = await SharingShop.StartAsync(dataFolder: folder.FullName))
            {
                await first.SetAsync("FeatureManagement", """{"Live":false}""");
                await first.SetAsync("FeatureManagement", """{"Live":false,"Off":"ture"}""");
                await using SharingShop joining = await SharingShop.StartAsync(first.Node);
                Assert.That(await joining.IsOnAsync("Live"), Is.False);
            }

            await using SharingShop restarted = await SharingShop.StartAsync(dataFolder: folder.FullName);
            Assert.That(await restarted.IsOnAsync("Live"), Is.False);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
