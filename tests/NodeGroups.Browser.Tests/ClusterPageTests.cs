using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using NodeGroups.Values;
using static Microsoft.Playwright.Assertions;

namespace NodeGroups.Browser.Tests;

/// <summary>What people see of a cluster.</summary>
public sealed class ClusterPageTests : BrowserFixture
{
    [Test]
    public async Task Sentence_should_follow_a_node_that_fails_and_returns()
    {
        InMemoryNetwork network = new();
        await using WebNode web = await WebNode.StartAsync(network);
        Node worker = await StartWorkerAsync(network, web);
        IPage page = await OpenAsync(web);
        ILocator sentence = page.GetByRole(AriaRole.Heading, new() { Level = 1 });
        await Expect(sentence).ToHaveTextAsync("Both nodes are up");
        await Expect(page.Locator("#source")).ToContainTextAsync("Reported by web");

        worker.Abort();
        await Expect(sentence).ToHaveTextAsync("1 of 2 nodes has failed");
        await Expect(page.Locator("#missing")).ToContainTextAsync("worker");

        await using Node successor = await StartWorkerAsync(network, web);
        await Expect(sentence).ToHaveTextAsync("Both nodes are up");
        await Expect(page.Locator("#problems")).ToBeHiddenAsync();

        await web.StopAsync();
        await Expect(sentence).ToContainTextAsync("No updates since");
        Assert.That(await page.TitleAsync(), Does.StartWith("No updates since"));
        Assert.That(await page.Locator("#icon").GetAttributeAsync("href"), Does.Not.Contain("%2312813f"));
    }

    [Test]
    public async Task Failure_should_be_listed_before_the_join_of_its_successor()
    {
        (NodeAddress first, NodeAddress second) = (new("10.0.0.2", 7400), new("10.0.0.2", 7401));
        await using WebNode web = await StartFakeAsync(ReportingNode.Report(2, "web") with
        {
            Changes =
            [
                new(4, MemberChangeKind.Failed, new NodeId(1, 1), "worker", first, TimeSpan.FromSeconds(30), ""),
                new(3, MemberChangeKind.Joined, new NodeId(1, 3), "other", default, TimeSpan.FromSeconds(30.1), ""),
                new(2, MemberChangeKind.Joined, new NodeId(1, 2), "worker", second, TimeSpan.FromSeconds(30.3), ""),
                new(1, MemberChangeKind.Joined, new NodeId(1, 1), "worker", first, TimeSpan.FromSeconds(31), ""),
            ],
        });

        IPage page = await OpenAsync(web);

        await Expect(page.Locator("#changes li > :last-child"))
            .ToHaveTextAsync(["other joined", "worker joined", "worker failed", "worker joined"]);
    }

    [Test]
    public async Task Row_of_a_failed_node_should_show_only_the_reason_and_end_its_requests()
    {
        InMemoryNetwork network = new();
        await using WebNode web = await WebNode.StartAsync(network);
        Node worker = await StartWorkerAsync(network, web);
        IPage page = await OpenAsync(web);
        await page.GetByRole(AriaRole.Button, new() { Name = "worker" }).ClickAsync();

        worker.Abort();
        await Expect(page.Locator("#members dd").First).ToHaveTextAsync("This node is not in the cluster any more.");
        await using Node successor = await StartWorkerAsync(network, web);
        await Expect(page.Locator("#sentence")).ToHaveTextAsync("Both nodes are up");

        List<string> requests = [];
        page.Request += (_, request) => requests.Add(request.Url);
        await page.WaitForRequestAsync(static request => request.Url.Contains("/state?node="));
        await page.WaitForRequestAsync(static request => request.Url.Contains("/state?node="));
        Assert.That(requests, Has.None.Contains("/member"));
    }

    [Test]
    public async Task Bar_of_an_outdated_page_should_not_hide_the_focus()
    {
        await using WebNode web = await StartFakeAsync(ReportingNode.Report(12, "node"));
        IPage page = await OpenAsync(web);
        await page.SetViewportSizeAsync(320, 568);
        await Expect(page.Locator("#members tr")).ToHaveCountAsync(12);
        await web.StopAsync();
        await Expect(page.GetByText("Outdated")).ToBeVisibleAsync();

        for (int button = 0; button < 13; button++)
        {
            await page.Keyboard.PressAsync("Tab");
            Assert.That(await page.EvaluateAsync<double>(
                "outdated.getBoundingClientRect().top - document.activeElement.getBoundingClientRect().bottom"),
                Is.AtLeast(0));
        }
    }

    [Test]
    public async Task Open_row_of_a_node_that_does_not_answer_should_not_hold_up_the_news()
    {
        InMemoryNetwork network = new();
        await using WebNode web = await WebNode.StartAsync(network, static application =>
        {
            application.Use(static (http, next) =>
                http.Request.Path == "/cluster/member" ? Task.Delay(Timeout.Infinite, http.RequestAborted) : next(http));
            application.MapNodeGroups();
        });
        Node worker = await StartWorkerAsync(network, web);
        IPage page = await OpenAsync(web);
        await page.GetByRole(AriaRole.Button, new() { Name = "web" }).ClickAsync();
        await page.WaitForRequestAsync(static request => request.Url.Contains("/state?node="));

        worker.Abort();

        await Expect(page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToHaveTextAsync("1 of 2 nodes has failed");
        await page.CloseAsync();
    }

    [TestCase(401, "status 401. Reload the page to sign in again.")]
    [TestCase(302, "a redirect. Reload the page to sign in again.")]
    [TestCase(502, "answered with status 502.")]
    public async Task Refused_request_should_be_named_and_leave_the_last_state_readable(int status, string expected)
    {
        TaskCompletionSource expired = new();
        await using WebNode web = await WebNode.StartAsync(new InMemoryNetwork(), application =>
        {
            application.Use((http, next) =>
            {
                if (!expired.Task.IsCompleted)
                {
                    return next(http);
                }

                (http.Response.StatusCode, http.Response.ContentType, http.Response.Headers.Location) = (status, "text/html", "/sign-in");
                return http.Response.Body.WriteAsync("<html>proxy</html>"u8.ToArray()).AsTask();
            });
            application.MapNodeGroups();
        });
        IPage page = await OpenAsync(web, width: 390);
        await Expect(page.Locator("#members tr")).ToHaveCountAsync(1);

        expired.SetResult();

        await Expect(page.Locator("#source")).ToContainTextAsync(expected);
        await page.Locator("#send").ClickAsync();
        await Expect(page.Locator("#outcome")).ToContainTextAsync(expected);
        await Expect(page.Locator("body")).Not.ToContainTextAsync("<html>");
        await Expect(page.GetByText("Outdated")).ToBeInViewportAsync();
        await Expect(page.Locator("section:has(#nodes)")).ToHaveCSSAsync("opacity", "1");
    }

    [Test]
    public async Task Version_of_the_library_should_be_shown_at_each_node_if_nodes_differ()
    {
        ClusterStatus report = ReportingNode.Report(3, "node");
        await using WebNode web = await StartFakeAsync(report with
        {
            Members = [.. report.Members.Select((member, index) => member with
            {
                ApplicationVersion = "2.4.0",
                Version = $"1.{index / 2}.0",
                Uptime = TimeSpan.FromMinutes(1),
            })],
        });
        IPage page = await OpenAsync(web);
        ILocator versions = page.Locator("#members .version");
        await Expect(versions.First).ToBeVisibleAsync();

        Assert.That(await versions.AllTextContentsAsync(), Is.EqualTo(new[]
        {
            "2.4.0, NodeGroups 1.0.0", "2.4.0, NodeGroups 1.0.0", "2.4.0, NodeGroups 1.1.0",
        }));
    }

    [Test]
    public async Task Button_should_stay_in_its_place_when_traffic_is_known()
    {
        ClusterStatus report = ReportingNode.Report(3, "node");
        double[] places = new double[2];
        for (int samples = 0; samples < 2; samples++)
        {
            await using WebNode web = await StartFakeAsync(report with
            {
                Traffic = [.. Enumerable.Repeat(new TrafficSample(default, 1, 2, 3_000, 4), samples)],
            });
            IPage page = await OpenAsync(web, width: 500);
            await Expect(page.Locator("#members tr")).ToHaveCountAsync(3);
            places[samples] = (await page.Locator("#send").BoundingBoxAsync())!.Y;
        }

        Assert.That(places[1], Is.EqualTo(places[0]));
    }

    [Test]
    public async Task Text_that_another_node_sends_unescaped_should_stay_text()
    {
        const string Text = "</script><img src=x>Привет";
        InMemoryNetwork network = new();
        await using WebNode web = await WebNode.StartAsync(network);
        await using WebNode other = await WebNode.StartAsync(
            network,
            configure: static services => services.AddNodeGroups(static node => node.ApplicationVersion = Text),
            name: "other",
            seed: web.Node);

        IPage page = await OpenAsync(web);

        await Expect(page.Locator("body")).ToContainTextAsync(Text);
        Assert.That(await page.Locator("img").CountAsync(), Is.Zero);
        Assert.That(await web.Client.GetStringAsync(new Uri("cluster/state", UriKind.Relative)), Does.Not.Contain("<"));
    }

    [Test]
    public async Task Text_of_other_nodes_should_stay_text()
    {
        const string name = "<img src=x onerror=document.title='hacked'>";
        await using WebNode web = await StartFakeAsync(ReportingNode.Report(3, name));
        IPage page = await OpenAsync(web);
        await Expect(page.Locator("#members tr")).ToHaveCountAsync(3);

        Assert.That(await page.Locator("img").CountAsync(), Is.Zero);
        Assert.That(await page.TitleAsync(), Is.EqualTo("1 of 3 nodes has failed – test"));
        Assert.That(await page.Locator("#missing strong").TextContentAsync(), Is.EqualTo(name));
        Assert.That(
            await page.Locator("#refusals li").TextContentAsync(),
            Is.EqualTo($"10.0.0.9 3 times, last 2 min ago{name}"));
    }

    [Test]
    public async Task Tags_agreement_and_problems_of_values_should_be_shown_as_text()
    {
        const string markup = "<img src=x>";
        ClusterStatus report = ReportingNode.Report(3, "node");
        await using WebNode web = await StartFakeAsync(report with
        {
            Members =
            [
                report.Members[0],
                report.Members[1] with { Name = "disk", DataFolderProblem = markup },
                report.Members[2] with
                {
                    Name = "web",
                    Tags = new Dictionary<string, string> { ["zone"] = markup, ["role"] = "worker", ["nodegroups.zone"] = markup },
                    RejectedSettings = 2,
                    FailingWork = ["mail", "report"],
                    IsSlow = true,
                },
            ],
            Groups =
            [
                new GroupSummary("all", 2, 1, "auto") { Values = new ValuesSummary(1_200, 1, 0, 1) },
                new GroupSummary("orders", 2, 1, "auto"),
            ],
        });
        IPage page = await OpenAsync(web);

        await Expect(page.Locator("#values td")).ToHaveTextAsync(["all", "1,200", "1 of 2", "0 (1 failing disk)"]);
        await Expect(page.Locator("#value-problems li")).ToContainTextAsync(
            [$"disk cannot write to its data folder{markup}", "web rejects 2 shared settings"]);
        await Expect(page.Locator("#value-problems")).ToBeVisibleAsync();
        await Expect(page.Locator("#failing-work li:visible")).ToContainTextAsync(["web mail, report"]);
        await Expect(page.Locator("#slow-members li:visible")).ToContainTextAsync(["web answers late"]);
        await Expect(page.Locator("#members .tags").Last).ToBeVisibleAsync();
        await Expect(page.Locator("#members .tags")).ToHaveTextAsync(["", "", $"role=worker zone={markup}"]);
        await Expect(page.Locator("#members .zone").Last).ToBeVisibleAsync();
        await Expect(page.Locator("#members .zone")).ToHaveTextAsync(["", "", markup]);
        Assert.That(await page.Locator("img").CountAsync(), Is.Zero);
    }

    [Test]
    public async Task Row_should_count_the_routed_keys_of_its_member()
    {
        await using WebNode web =
            await WebNode.StartAsync(new(), configure: static services => services.AddNodeGroupsRouting());
        IHolders holders = web.Services.GetRequiredService<IHolders>();
        using IKeyHold? first = await holders.TryHoldAsync("a");
        using IKeyHold? second = await holders.TryHoldAsync("b");
        IPage page = await OpenAsync(web);

        await page.Locator("#members button").First.ClickAsync();

        await Expect(page.Locator("dt:text-is('Routed keys') + dd")).ToHaveTextAsync("2");
    }

    [Test]
    public async Task A_thousand_members_should_stay_usable_on_a_phone()
    {
        await using WebNode web = await StartFakeAsync(ReportingNode.Report(1_000, "orders"));
        IPage page = await OpenAsync(web, width: 400);
        await Expect(page.Locator("#members tr")).ToHaveCountAsync(50);
        await page.GetByRole(AriaRole.Button, new() { Name = "Show all 1,000 nodes" }).ClickAsync();
        await Expect(page.Locator("#members tr")).ToHaveCountAsync(1_000);

        Assert.That(await page.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.AtMost(400));
        await page.GetByRole(AriaRole.Searchbox).FillAsync("10.0.0.1:8400");
        await Expect(page.Locator("#members tr")).ToHaveCountAsync(1);
        await page.GetByRole(AriaRole.Searchbox).FillAsync("nothing like this");
        await Expect(page.GetByText("No node matches this filter.")).ToBeVisibleAsync();
    }

    [Test]
    public async Task Keyboard_should_open_a_member_and_send_a_test_message()
    {
        InMemoryNetwork network = new();
        await using WebNode web = await WebNode.StartAsync(network);
        await using Node worker = await StartWorkerAsync(network, web);
        IPage page = await OpenAsync(web);
        ILocator member = page.GetByRole(AriaRole.Button, new() { Name = "worker" });
        await Expect(member).ToBeVisibleAsync();
        await Expect(member).ToHaveJSPropertyAsync("tabIndex", 0);
        await member.FocusAsync();

        // A suspected member moves to the top, as on a busy machine at any time. The focus must move with it.
        await page.EvaluateAsync(
            "latest.members.find(member => member.name === 'worker').status = 'Suspect'; showMembers(latest);");
        await page.Keyboard.PressAsync("Enter");
        await Expect(member).ToHaveAttributeAsync("aria-expanded", "true");
        await Expect(page.Locator("#members dl")).ToContainTextAsync(RuntimeInformation.FrameworkDescription);

        await page.GetByRole(AriaRole.Button, new() { Name = "Send a test message" }).FocusAsync();
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("#outcome")).ToContainTextAsync("The other node got it");
        await Expect(page.Locator("#spread circle.member")).ToHaveCountAsync(1);
        await Expect(page.Locator("#send")).ToBeFocusedAsync();
        await Expect(member).ToHaveAttributeAsync("aria-expanded", "true");
    }

    [Test]
    public async Task Opened_member_should_be_readable_on_a_phone()
    {
        await using WebNode web = await WebNode.StartAsync(new InMemoryNetwork());
        IPage page = await OpenAsync(web, width: 400);
        await page.GetByRole(AriaRole.Button, new() { Name = "web" }).ClickAsync();
        ILocator runtime = page.GetByText(RuntimeInformation.FrameworkDescription);
        await Expect(runtime).ToBeVisibleAsync();

        Assert.That((await runtime.BoundingBoxAsync())!.Width, Is.GreaterThan(300));
        Assert.That(await page.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.AtMost(400));
    }

    [Test]
    public async Task Nodes_of_one_name_should_be_distinguished_by_their_addresses()
    {
        await using WebNode web = await StartFakeAsync(ReportingNode.Report(3, "node"));
        IPage page = await OpenAsync(web, width: 400);
        await Expect(page.Locator("#source")).ToContainTextAsync("Reported by node at 10.0.0.1:7400");

        Assert.That(
            await page.Locator("#members .place").AllTextContentsAsync(),
            Is.EqualTo(new[] { "10.0.0.1:7401", "10.0.0.1:7402", "10.0.0.1:7403" }));
    }

    [Test]
    public async Task Page_should_work_behind_a_prefix_and_stay_with_one_of_several_instances()
    {
        InMemoryNetwork network = new();
        await using WebNode first = await WebNode.StartAsync(network, name: "first");
        await using WebNode second = await WebNode.StartAsync(network, name: "second", seed: first.Node);
        await first.Node.All.WaitForMembersAsync(2);
        await using RoundRobinProxy proxy = await RoundRobinProxy.StartAsync(first, second);
        IPage page = await OpenAsync(first, $"{proxy.Address}/ops/cluster/");
        ILocator source = page.Locator("#source");
        await Expect(source).ToContainTextAsync("Reported by");
        string shown = (await source.TextContentAsync())!.Split(' ', ',')[2];
        List<string> reporters = [];
        for (int answer = 0; answer < 3; answer++)
        {
            IResponse response = await page.WaitForResponseAsync(one => one.Url.Contains("/ops/cluster/state?node="));
            reporters.Add((await response.JsonAsync())!.Value.GetProperty("reporterName").GetString()!);
        }

        Assert.That(reporters, Has.All.EqualTo(shown));
    }

    [TestCase(ColorScheme.Light)]
    [TestCase(ColorScheme.Dark)]
    public async Task Text_should_stand_out_in_both_colour_schemes_without_other_hosts(ColorScheme scheme)
    {
        await using WebNode web = await StartFakeAsync(ReportingNode.Report(3, "orders"));
        IPage page = await OpenAsync(web, scheme: scheme);
        List<string> requests = [];
        page.Request += (_, request) => requests.Add(request.Url);
        await page.ReloadAsync();
        await Expect(page.Locator("#members tr")).ToHaveCountAsync(3);

        double[] contrasts = await page.EvaluateAsync<double[]>(ContrastScript);

        Assert.That(contrasts, Has.Length.GreaterThan(10).And.All.GreaterThanOrEqualTo(4.5));
        Assert.That(requests, Is.Not.Empty.And.All.StartsWith(web.Client.BaseAddress!.ToString()));
    }

    /// <summary>Returns the contrast of each text with what is behind it, as guidelines define it.</summary>
    private const string ContrastScript = """
        () => {
          const parts = colour => colour.match(/[\d.]+/g).map(Number);
          const light = colour => {
            const [r, g, b] = parts(colour).map(v => v / 255)
              .map(v => v <= .04045 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4);
            return .2126 * r + .7152 * g + .0722 * b;
          };
          const behind = element => {
            const colour = getComputedStyle(element).backgroundColor;
            return (parts(colour)[3] ?? 1) > 0 || !element.parentElement ? colour : behind(element.parentElement);
          };
          return [...document.querySelectorAll('h1, h2, p, li, td, th, button, strong, span')]
            .filter(element => element.textContent && element.offsetParent)
            .map(element => [light(getComputedStyle(element).color), light(behind(element))].sort((a, b) => b - a))
            .map(([high, low]) => (high + .05) / (low + .05));
        }
        """;

    private static Task<WebNode> StartFakeAsync(ClusterStatus report) => WebNode.StartAsync(
        new InMemoryNetwork(),
        application => application.MapNodeGroups(),
        services => services.AddSingleton(ReportingNode.Create(report)));

    private static async Task<Node> StartWorkerAsync(InMemoryNetwork network, WebNode web)
    {
        NodeOptions options = new();
        WebNode.Configure(options, network, "worker", web.Node);
        Node worker = await Node.StartAsync(options);
        await web.Node.All.WaitForMembersAsync(2);
        return worker;
    }
}
