using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Playwright;
using NodeGroups.Values;

namespace NodeGroups.Browser.Tests;

/// <summary>What users and other nodes choose stays text in every part of the live page.</summary>
[Category("Slow")]
public sealed class MarkupTests : BrowserFixture
{
    private const string Text = "text";

    private static readonly NodeId s_member = new(0, 2);

    [Test]
    public async Task Report_should_stay_text()
    {
        await using WebNode web = await StartAsync();
        IPage page = await OpenAsync(web);

        await page.Locator("#traffic").WaitForAsync();

        await AssertTextAsync(page, "title", "state.summary", "state.clusterId");
        await AssertTextAsync(page, "#head", "state.summary", "state.versions", "state.reporterName");
        await AssertTextAsync(page, "#missing", "state.members.name", "state.members.groups", "state.members.cause");
        await AssertTextAsync(page, "#refusals", "state.refusals.peer", "state.refusals.reason");
        await AssertTextAsync(page, "#changes", "state.changes.name", "state.changes.cause");
        await AssertTextAsync(page, "#members", "state.members.name", "state.members.address", "state.members.groups");
        await AssertTextAsync(page, "#members", "state.members.applicationVersion", "state.members.tags.zone", "tag");
        await AssertTextAsync(page, "#groups", "state.groups.name", "state.groups.strategy");
        await AssertTextAsync(page, "#shared", "state.groups.name", "state.members.dataFolderProblem");
        await AssertTextAsync(page, "#traffic", "state.reporterName");
    }

    [Test]
    public async Task Opened_member_should_stay_text()
    {
        NodeStatus status = await CreateStatusAsync();
        await using WebNode web = await StartAsync(("member", Results.Json(MarkupJson.From("member", status))));
        IPage page = await OpenAsync(web);

        await page.Locator("#members button").Last.ClickAsync();
        await page.GetByText("All figures").WaitForAsync();

        await AssertTextAsync(page, "dl", "member.applicationVersion", "member.heldGroups.group", "member.methods");
        await AssertTextAsync(page, "dl", "member.services.service", "member.schedules.schedule.name");
        await AssertTextAsync(page, "dl", "member.children.name", "state.members.tags.zone", "tag");
    }

    [Test]
    public async Task Receivers_of_a_test_message_should_stay_text()
    {
        TestMessageResult result = new(
            Sender: new NodeId(0, 3),
            MemberCount: 2,
            IsSample: false,
            [new TestMessageReceipt(s_member, Text, Hops: 1, TimeSpan.Zero)],
            [new TestMessageMissing(new NodeId(0, 1), Text)]);
        await using WebNode web = await StartAsync(("test", Results.Json(MarkupJson.From("test", result))));
        IPage page = await OpenAsync(web);
        await page.Locator("#traffic").WaitForAsync();

        await page.Locator("#send").ClickAsync();
        await page.Locator("#spread table").WaitForAsync();

        await AssertTextAsync(page, "#spread table", "test.receipts.name", "test.missing.name");
    }

    [TestCase("member", "#members button", "dl")]
    [TestCase("test", "#send", "#outcome")]
    public async Task Error_of_a_request_should_stay_text(string request, string button, string part)
    {
        IResult error = Results.Text(MarkupJson.MarkupOf("error"), statusCode: StatusCodes.Status503ServiceUnavailable);
        await using WebNode web = await StartAsync((request, error));
        IPage page = await OpenAsync(web);

        await page.Locator(button).Last.ClickAsync();
        await page.Locator(part, new() { HasText = "error" }).WaitForAsync();

        await AssertTextAsync(page, part, "error");
    }

    /// <summary>Asserts that no markup on the page was parsed, and that a part shows that of some fields.</summary>
    private static async Task AssertTextAsync(IPage page, string part, params string[] paths)
    {
        Assert.That(await page.Locator(MarkupJson.Element).AllTextContentsAsync(), Is.Empty, "parsed as HTML");
        string? shown = await page.Locator(part).TextContentAsync();
        foreach (string path in paths)
        {
            Assert.That(shown, Does.Contain(MarkupJson.MarkupOf(path)));
        }
    }

    /// <summary>Serves the real page, but overrides the answers to its requests.</summary>
    private static Task<WebNode> StartAsync(params (string Request, IResult Answer)[] answers) =>
        WebNode.StartAsync(new InMemoryNetwork(), application =>
        {
            application.MapNodeGroups();
            IResult state = Results.Json(MarkupJson.From("state", CreateReport()));
            foreach ((string request, IResult answer) in answers.Append(("state", state)))
            {
                application.Map($"/cluster/{request}", answer.ExecuteAsync).WithOrder(-1);
            }
        });

    private static ClusterStatus CreateReport()
    {
        ClusterStatus report = ReportingNode.Report(3, Text);
        Dictionary<string, string> tags = new() { ["zone"] = Text, [MarkupJson.MarkupOf("tag")] = Text };
        return report with
        {
            Members = [.. report.Members.Select(member => member with { Tags = tags, DataFolderProblem = Text })],
            Groups = [new GroupSummary(Text, 2, 1, Text) { Values = new ValuesSummary(1, 1, 0, 1) }],
        };
    }

    private static async Task<NodeStatus> CreateStatusAsync()
    {
        await using Node node = await Node.StartAsync(new NodeOptions { TransportFactory = new InMemoryNetwork() });
        var method = RpcMethod.Create<int, int>(Text);
        node.Handle(method, static (number, _, _) => ValueTask.FromResult(number));
        await node.ScheduleAsync(TimeSpan.FromHours(1), method, 0);
        return node.GetStatus() with
        {
            Services = [new ServiceStatus(GroupName.All, Text, IsActive: true, Error: null)],
            Children = [new ChildStatus(s_member, Text, node.Address, ProcessId: 1)],
        };
    }
}
