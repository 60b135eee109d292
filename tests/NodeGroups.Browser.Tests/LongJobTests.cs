using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json;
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

    [Test]
    public async Task Every_window_should_show_the_state_of_the_job_and_of_its_connection()
    {
        using LaunchedSample sample = new("LongJob");
        Uri site = await sample.ReadAddressAsync();
        (IPage starter, IPage other) = (await OpenAsync(site, "/"), await OpenAsync(site, "/"));
        ILocator state = other.GetByRole(AriaRole.Status);
        await Expect(state).ToHaveTextAsync("The job is not running.");
        Assert.That(await other.EvaluateAsync<string>("document.characterSet"), Is.EqualTo("UTF-8"));

        await StartAsync(starter, state);
        await starter.GetByText("Cancel").DblClickAsync();
        await Expect(state).ToHaveTextAsync("The job is cancelled.");
        await starter.CloseAsync();
        await other.ReloadAsync();
        await Expect(state).ToHaveTextAsync("The job is cancelled.");

        int holder = await StartAsync(other, state);
        await sample.KillAsync(holder);
        await Expect(state).ToHaveTextAsync(new Regex(@"^The job was lost at \d+ %\.$"));

        foreach (int instance in Enumerable.Range(1, 3).Where(instance => instance != holder))
        {
            await sample.KillAsync(instance);
        }

        await Expect(state).ToHaveTextAsync("The connection is lost. Trying again…");
        await other.GetByText("Start").ClickAsync();
        await Expect(other.GetByRole(AriaRole.Alert)).ToHaveTextAsync("The job could not be started. Try again.");
    }

    [Test]
    public async Task Page_should_load_while_the_instance_of_the_job_shuts_down()
    {
        using LaunchedSample sample = new("LongJob");
        using HttpClient client = new() { BaseAddress = await sample.ReadAddressAsync() };
        IPage page = await OpenAsync(client.BaseAddress, "/");
        ILocator state = page.GetByRole(AriaRole.Status);
        int holder = await StartAsync(page, state);
        JsonElement[] instances = (await client.GetFromJsonAsync<JsonElement[]>("/instances"))!;
        using TcpClient idle = new();
        Uri url = new(instances[holder - 1].GetProperty("url").GetString()!);
        await idle.ConnectAsync(url.Host, url.Port);
        await idle.GetStream().WriteAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray());
        await idle.GetStream().ReadExactlyAsync(new byte[1]);

        // Kestrel closes an idle connection after it has stopped listening.
        sample.Terminate(holder);
        await idle.GetStream().CopyToAsync(Stream.Null);

        for (int load = 0; load < 2 * instances.Length; load++)
        {
            Assert.That(await client.GetStringAsync("/"), Does.Contain("A long job"));
        }

        await page.ReloadAsync();
        await Expect(state).ToContainTextAsync("The job is");
    }

    /// <returns>The number of the instance that runs the job.</returns>
    private static async Task<int> StartAsync(IPage page, ILocator state)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Start" }).ClickAsync();
        await Expect(state).ToContainTextAsync("is running on");
        return (await state.InnerTextAsync())[^2] - '0';
    }
}
