using Microsoft.Playwright;

namespace NodeGroups.Browser.Tests;

/// <summary>Opens pages in a headless Chromium of this machine.</summary>
[Category("Slow")]
public abstract class BrowserFixture
{
    /// <summary>Only ends a test that hangs. Playwright's own 5 seconds are too few on a busy machine.</summary>
    protected const int TimeoutMilliseconds = 90_000;

    /// <summary>Names the browser's file, if it is not on the path.</summary>
    private const string PathVariable = "NODEGROUPS_BROWSER";

    /// <summary>Set where a missing browser is a failure.</summary>
    private const string RequiredVariable = "NODEGROUPS_BROWSER_REQUIRED";

    // Without them it looks for servers of its maker.
    private static readonly string[] s_arguments =
    [
        "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
        "--disable-component-update", "--disable-sync",
    ];

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        if (FindBrowser() is not { } path)
        {
            string problem = $"There is no Chromium on the path, and {PathVariable} names none.";
            Assert.That(Environment.GetEnvironmentVariable(RequiredVariable), Is.Null, problem);
            Assert.Ignore(problem);
        }
        else
        {
            Assertions.SetDefaultExpectTimeout(TimeoutMilliseconds);
            _playwright = await Playwright.CreateAsync();
            _browser = await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = path, Args = s_arguments });
        }
    }

    [OneTimeTearDown]
    public async Task EndAsync()
    {
        await (_browser?.DisposeAsync() ?? ValueTask.CompletedTask);
        _playwright?.Dispose();
    }

    protected Task<IPage> OpenAsync(
        WebNode web, string path = "/cluster", ColorScheme scheme = ColorScheme.Light, int width = 1200) =>
        OpenAsync(web.Client.BaseAddress!, path, scheme, width);

    protected async Task<IPage> OpenAsync(
        Uri site, string path, ColorScheme scheme = ColorScheme.Light, int width = 1200)
    {
        IPage page = await _browser!.NewPageAsync(new()
        {
            BaseURL = site.ToString(),
            ColorScheme = scheme,
            ViewportSize = new() { Width = width, Height = 900 },
        });
        page.SetDefaultTimeout(TimeoutMilliseconds);
        await page.GotoAsync(path);
        return page;
    }

    private static string? FindBrowser()
    {
        if (Environment.GetEnvironmentVariable(PathVariable) is { Length: > 0 } named)
        {
            return named;
        }

        string[] folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        return (
            from name in new[] { "chromium", "chromium-browser", "google-chrome", "chrome.exe", "msedge.exe" }
            from folder in folders
            let path = Path.Combine(folder, name)
            where File.Exists(path)
            select path).FirstOrDefault();
    }
}
