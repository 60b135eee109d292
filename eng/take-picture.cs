// Takes a picture of a page once it shows a text. Chromium alone does not wait for a page that a script renders.
// Usage: dotnet run eng/take-picture.cs -- CHROMIUM ADDRESS TEXT PICTURE
#:package Microsoft.Playwright
#:property PublishAot=false
using Microsoft.Playwright;

using IPlaywright playwright = await Playwright.CreateAsync();
await using IBrowser browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = args[0] });
IPage page = await browser.NewPageAsync(new() { ViewportSize = new() { Width = 1200, Height = 640 } });
await page.GotoAsync(args[1]);
await page.GetByText(args[2]).First.WaitForAsync();

// The Aspire dashboard warns of the settings that let it run without a sign-in.
await page.AddStyleTagAsync(new() { Content = ".messagebar-container, .fluent-messagebar, fluent-message-bar { display: none !important; }" });
await page.WaitForLoadStateAsync(LoadState.NetworkIdle);
await page.ScreenshotAsync(new() { Path = args[3], Animations = ScreenshotAnimations.Disabled });
