using System.Diagnostics;
using Microsoft.Playwright;
using NodeGroups.Conventions.Tests;
using NodeGroups.Harness;
using static Microsoft.Playwright.Assertions;

namespace NodeGroups.Browser.Tests;

/// <summary>What the users of samples/Rooms see, whose instances are real processes.</summary>
public sealed class RoomsTests : BrowserFixture
{
    /// <summary>Connects a client of each kind to a room. <c>checkRoom</c> waits until each client sees the new cards
    /// of all others.</summary>
    /// <remarks>SignalR's own reconnect restores a connection. It hangs if nginx fails a first long poll because it has
    /// no instance, so only a client with that defect is replaced.</remarks>
    private const string Clients = """
        async room => {
          const kinds =
              [{ transport: 1 }, { transport: 1, skipNegotiation: true }, { transport: 2 }, { transport: 4 }, {}];
          const defect = 'was ignored because the connection is still in the connecting state';
          const start = client => {
            const log = (level, text) => {
              if (level > 0 && client.log.push(text) > 30) client.log.shift();
              if (client.index === 3 && text.includes(defect)) setTimeout(() => restart(client), 1000);
            };
            const builder = new signalR.HubConnectionBuilder().configureLogging({ log })
              .withUrl(`rooms/${room}/hub`, { ...kinds[client.index] })
              .withAutomaticReconnect(Array.from({ length: 60 }, (_, attempt) => attempt && 1000));
            client.hub = (client.index === 4 ? builder.withStatefulReconnect() : builder).build();
            client.hub.on('Show', cards => { client.cards = cards; });
            client.hub.onclose(error => client.error = `${error}`);
            return client.hub.start();
          };
          const restart = client => start(client).catch(() => setTimeout(() => restart(client), 1000));
          const clients = kinds.map((_, index) => ({ index, cards: [], log: [] }));
          await Promise.all(clients.map(start));
          window.checkRoom = async round => {
            const isMissing = client => kinds.some((_, index) => !client.cards.includes(10 * round + index));
            const end = Date.now() + 80000;
            for (; clients.some(isMissing); await new Promise(next => setTimeout(next, 200))) {
              const broken = clients.filter(client => client.error || (Date.now() > end && isMissing(client)));
              if (broken.length > 0) return JSON.stringify(broken.map(({ hub, ...client }) => [client, hub.state]));
              clients.forEach(client => client.hub.send('Vote', 10 * round + client.index).catch(() => {}));
            }
            return '';
          };
        }
        """;

    [Test]
    public async Task Browsers_should_share_a_room_through_a_deployment()
    {
        using LaunchedSample sample = new("Rooms");
        Uri site = await sample.ReadAddressAsync();
        IPage[] pages = [await OpenAsync(site, "/"), await OpenAsync(site, "/"), await OpenAsync(site, "/")];
        IPage elsewhere = await OpenAsync(site, "/?room=blue");

        await pages[0].GetByRole(AriaRole.Button, new() { Name = "5" }).ClickAsync();
        await pages[1].GetByRole(AriaRole.Button, new() { Name = "8" }).ClickAsync();

        await ExpectTablesAsync("? 5 8");
        await sample.ReplaceAllAsync();
        await pages[2].GetByRole(AriaRole.Button, new() { Name = "2" }).ClickAsync();
        await ExpectTablesAsync("2 5 8");
        await Expect(elsewhere.Locator("#table")).ToHaveTextAsync("?");

        Task ExpectTablesAsync(string cards) =>
            Task.WhenAll(pages.Select(page => Expect(page.Locator("#table")).ToHaveTextAsync(cards)));
    }

    [Test]
    [Category("ReleaseCheck")]
    public async Task Every_room_should_work_again_behind_nginx_after_each_of_ten_incidents([Values] bool kills)
    {
        DirectoryInfo seeds = Directory.CreateTempSubdirectory("rooms");
        RunningProgram[] instances = new RunningProgram[3];
        string[] urls = ["http://127.0.0.1:0", "http://127.0.0.1:0", "http://127.0.0.1:0"];
        try
        {
            await Task.WhenAll(Enumerable.Range(0, instances.Length).Select(StartAsync));
            await using Nginx nginx = await Nginx.StartServerAsync(ReadManual(urls));
            IPage[] pages = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => OpenAsync(nginx.Address, "/")));
            await Task.WhenAll(pages.Select(static (page, room) => page.EvaluateAsync(Clients, room)));
            for (int round = 1; round <= 10; round++)
            {
                foreach (int slot in kills ? [round % instances.Length] : Enumerable.Range(0, instances.Length))
                {
                    Action end = kills ? instances[slot].Kill : instances[slot].Terminate;
                    end();
                    await instances[slot].WaitForExitAsync();
                    instances[slot].Dispose();
                    await StartAsync(slot);
                }

                string[] problems =
                    await Task.WhenAll(pages.Select(page => page.EvaluateAsync<string>($"checkRoom({round})")));
                Assert.That(problems, Is.All.Empty, $"round {round}");
            }
        }
        finally
        {
            Array.ForEach(instances, static instance => instance?.Dispose());
            seeds.Delete(recursive: true);
        }

        async Task StartAsync(int slot)
        {
            DirectoryInfo own = new(AppContext.BaseDirectory);
            string program = Path.Combine(own.Parent!.Parent!.FullName, "Rooms", own.Name, "Rooms.dll");
            instances[slot] = new RunningProgram(new ProcessStartInfo(
                "dotnet", [program, "instance", $"--urls={urls[slot]}", $"--NodeGroups:SeedsFolder={seeds.FullName}"]));
            string? addresses = await instances[slot]
                .WaitForLineAsync(static line => line.StartsWith("http", StringComparison.Ordinal));
            urls[slot] = addresses!.Split(' ')[0];
        }
    }

    private static string ReadManual(string[] urls)
    {
        string configuration = Repository.Read("docs/web-farm.md").Split("```nginx")[1].Split("```")[0]
            .Replace("news", "rooms", StringComparison.Ordinal);
        foreach ((int index, string url) in urls.Index())
        {
            configuration =
                configuration.Replace($"10.0.0.{index + 1}:8080", new Uri(url).Authority, StringComparison.Ordinal);
        }

        Assert.That(configuration, Does.Not.Contain("10.0.0."), "All traffic must stay on loopback.");
        return configuration;
    }
}
