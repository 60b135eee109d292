using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace NodeGroups.Browser.Tests;

/// <summary>What the users of samples/Chat see, whose instances are real processes.</summary>
public sealed class ChatTests : BrowserFixture
{
    /// <summary>Names a file for the manual's picture.</summary>
    private const string PictureVariable = "NODEGROUPS_CHAT_PICTURE";

    private const string Markup = "<img src=x onerror=document.title='x'>";

    [Test]
    public async Task Talk_should_cross_instances_and_survive_the_death_of_one()
    {
        using LaunchedSample sample = new("Chat");
        Uri site = await sample.ReadAddressAsync();
        IPage ada = await OpenAsync(site, "/?name=Ada&instance=web-1");
        IPage bob = await OpenAsync(site, "/?name=Bob&instance=web-2");
        await ExpectOnlineAsync([ada, bob], "Ada on web-1", "Bob on web-2");

        // Not the first room, so that a page which forgets its room is noticed.
        await ClickAsync(ada, "support");
        await ExpectOnlineAsync([bob], "Bob on web-2");
        await SayAsync(bob, "Only for the first room.", bob);
        await ClickAsync(bob, "support");
        await ExpectOnlineAsync([ada, bob], "Ada on web-1", "Bob on web-2");
        string[] talk = ["Hello from the first instance!", "Hello! Now kill yours.", "Done. Still there?", "Yes."];
        await SayAsync(ada, talk[0], bob);
        await SayAsync(bob, talk[1], ada);

        await sample.KillAsync(1);
        await Expect(ada.Locator("#status")).ToHaveTextAsync(new Regex("Connected to web-[23]"));
        await SayAsync(ada, talk[2], bob);
        await ClickAsync(ada, "web-3");
        await ExpectOnlineAsync([ada, bob], "Ada on web-3", "Bob on web-2");
        await SayAsync(bob, talk[3], ada);
        await Expect(ada.Locator("article p")).ToHaveTextAsync(talk);
        await Expect(bob.Locator("article p")).ToHaveTextAsync(talk);
        await TakePictureAsync(ada);

        await sample.RestartAsync(1);
        await ClickAsync(bob, "web-1");
        await ExpectOnlineAsync([ada, bob], "Ada on web-3", "Bob on web-1");
        await bob.GetByLabel("Message").FillAsync("Typed before the change.");
        await bob.GetByLabel("Your name").FillAsync("<img src=y>");
        await ClickAsync(bob, "Send");
        await Expect(ada.Locator("article").Last).ToHaveTextAsync("<img src=y> on web-1Typed before the change.");
        await ExpectOnlineAsync([ada, bob], "<img src=y> on web-1", "Ada on web-3");
        await SayAsync(bob, Markup, ada);
        Assert.That(await ada.Locator("img").CountAsync(), Is.Zero);

        Assert.That(await sample.KillLauncherAsync(), Does.Not.Contain("fail:").And.Not.Contain("Unhandled"));
    }

    [Test]
    public async Task Message_should_reach_only_its_own_room_and_stay_in_sight()
    {
        using LaunchedSample sample = new("Chat");
        IPage ada = await OpenAsync(await sample.ReadAddressAsync(), "/?name=Ada&instance=web-1");
        await ada.SetViewportSizeAsync(360, 640);
        await ExpectOnlineAsync([ada], "Ada on web-1");
        string tall = new('W', 500);

        await ada.GetByLabel("Message").FillAsync("   ");
        await ClickAsync(ada, "Send");
        await SayAsync(ada, tall, ada);
        await SayAsync(ada, "Later.", ada);

        await Expect(ada.Locator("#lines p")).ToHaveTextAsync([tall, "Later."]);
        await Expect(ada.GetByText("Later.")).ToBeInViewportAsync();

        for (int instance = 1; instance <= 3; instance++)
        {
            await sample.KillAsync(instance);
        }

        await Expect(ada.Locator("#status")).ToContainTextAsync("No instance answers");
        await ada.GetByLabel("Message").FillAsync("For the first room.");
        await ClickAsync(ada, "Send");
        await ClickAsync(ada, "support");
        await sample.RestartAsync(1);

        await Expect(ada.Locator("#lines p")).ToHaveTextAsync(["Your message for #general was not sent."]);
        await Expect(ada.GetByLabel("Message")).ToHaveValueAsync("For the first room.");
    }

    private static Task ClickAsync(IPage page, string button) =>
        page.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();

    private static async Task SayAsync(IPage speaker, string text, IPage listener)
    {
        await speaker.GetByLabel("Message").FillAsync(text);
        await ClickAsync(speaker, "Send");
        await Expect(listener.Locator("article p").Last).ToHaveTextAsync(text);
    }

    private static Task ExpectOnlineAsync(IPage[] pages, params string[] people) =>
        Task.WhenAll(pages.Select(page => Expect(page.Locator("#online li")).ToHaveTextAsync(people)));

    private static async Task TakePictureAsync(IPage page)
    {
        if (Environment.GetEnvironmentVariable(PictureVariable) is { Length: > 0 } path)
        {
            await page.SetViewportSizeAsync(820, 440);
            await page.ScreenshotAsync(new() { Path = path });
        }
    }
}
