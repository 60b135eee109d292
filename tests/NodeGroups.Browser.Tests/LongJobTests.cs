using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace NodeGroups.Browser.Tests;

/// <summary>What the users of samples/LongJob see, whose instances are real processes.</summary>
public sealed class LongJobTests : BrowserFixture
{
    [Test]
    public async Task Job_should_be_followed_and_cancelled_through_any_instance()
    {
        using LaunchedSample sample = new("LongJob");
        Uri site = await sample.ReadAddressAsync();
        IPage starter = await OpenAsync(site, "/");
        await Expect(starter.GetByRole(AriaRole.Status)).ToHaveTextAsync("The job is not running.");

        // Each round shifts the proxy's turn, so that every instance gets a request of a job that runs elsewhere.
        for (int round = 0; round < 3; round++)
        {
            await starter.GetByText("Start").ClickAsync();
            await Expect(starter.GetByRole(AriaRole.Status)).ToHaveTextAsync(new Regex("running on web-[123]"));
            IPage other = await OpenAsync(site, "/");
            await Expect(other.GetByRole(AriaRole.Status)).ToHaveTextAsync(await starter.GetByRole(AriaRole.Status).InnerTextAsync());

            await other.GetByText("Cancel").ClickAsync();

            await Expect(starter.GetByRole(AriaRole.Status)).ToHaveTextAsync("The job is cancelled.");
            await Expect(other.GetByRole(AriaRole.Status)).ToHaveTextAsync("The job is cancelled.");
        }
    }
}
