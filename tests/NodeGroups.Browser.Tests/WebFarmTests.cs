using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Playwright;
using NodeGroups.Conventions.Tests;
using static Microsoft.Playwright.Assertions;

namespace NodeGroups.Browser.Tests;

/// <summary>What a customer of samples/WebFarm sees, whose instances are real processes.</summary>
public sealed class WebFarmTests : BrowserFixture
{
    [Test]
    public async Task Customer_should_keep_sign_in_basket_and_form_through_a_deployment_and_a_kill()
    {
        using LaunchedSample sample = new("WebFarm");
        Uri site = await sample.ReadAddressAsync();
        IPage ada = await FillBasketAsync(site);

        await sample.ReplaceAllAsync();
        await sample.KillAsync(2);

        await OrderAsync(ada, site);

        await ada.SetViewportSizeAsync(390, 800);
        await SendAsync(ada, "Item", new string('x', 100), "Basket: xxx");
        Assert.That(await ada.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.AtMost(390));
    }

    [Test]
    [Category("ReleaseCheck")]
    public async Task Nginx_of_the_manual_should_pass_pages_and_hubs_and_avoid_a_killed_instance()
    {
        using LaunchedSample sample = new("WebFarm");
        using HttpClient launcher = new() { BaseAddress = await sample.ReadAddressAsync() };
        string configuration = Repository.Read("docs/web-farm.md").Split("```nginx")[1].Split("```")[0];
        foreach ((int index, JsonElement instance) in (await launcher.GetFromJsonAsync<JsonElement[]>("/instances"))!.Index())
        {
            string address = new Uri(instance.GetProperty("url").GetString()!).Authority;
            configuration = configuration.Replace($"10.0.0.{index + 1}:8080", address, StringComparison.Ordinal);
        }

        Assert.That(configuration, Does.Contain("listen 80;").And.Not.Contain(":8080"), "All traffic must stay on loopback.");
        await using Nginx nginx = await Nginx.StartServerAsync(configuration);
        IPage ada = await FillBasketAsync(nginx.Address);

        await sample.KillAsync(1);

        await OrderAsync(ada, nginx.Address);
    }

    private static async Task SendAsync(IPage page, string field, string text, string expected)
    {
        await page.GetByLabel(field).FillAsync(text);
        await page.GetByLabel(field).PressAsync("Enter");
        await Expect(page.Locator("body")).ToContainTextAsync(expected);
    }

    private async Task<IPage> FillBasketAsync(Uri site)
    {
        IPage page = await OpenAsync(site, "/");
        IPage otherWindow = await page.RunAndWaitForPopupAsync(() => page.EvaluateAsync("void window.open('/')"));
        await SendAsync(otherWindow, "Name", "Ada", "Signed in as Ada.");
        await SendAsync(page, "Name", "Ada", "Signed in as Ada.");
        await SendAsync(page, "Item", "tea", "Basket: tea");
        await SendAsync(page, "Item", "<b>milk", "Basket: tea, <b>milk");
        return page;
    }

    private async Task OrderAsync(IPage ada, Uri site)
    {
        ILocator news = (await OpenAsync(site, "/")).GetByRole(AriaRole.Status);
        await Expect(news).ToHaveTextAsync("Orders will appear here.");

        await ada.GetByLabel("Address").FillAsync("Main Street 1");
        await ada.GetByLabel("Address").PressAsync("Enter");

        await Expect(news).ToHaveTextAsync("Ada has ordered tea, <b>milk.");
        await Expect(ada.Locator("body")).ToContainTextAsync("You have ordered tea, <b>milk.");
        await Expect(ada.Locator("body")).ToContainTextAsync("Signed in as Ada. Basket: empty");
    }
}
