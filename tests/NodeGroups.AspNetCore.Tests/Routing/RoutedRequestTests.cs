using System.Buffers;
using System.Net;
using System.Net.WebSockets;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Routing;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.VirtualFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Where a routed request runs, and what it costs, in virtual time.</summary>
internal sealed class RoutedRequestTests
{
    [Test]
    public Task Requests_should_run_concurrently_where_the_first_one_arrived_until_the_last_one_ends() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(3);
            Task<string> first = hosts[1].GetAsync("/jobs/1/name?seconds=2");
            await cluster.DelayAsync(Seconds(0.1));

            Task<string[]> others = Task.WhenAll(hosts.Select(static host => host.GetAsync("/jobs/1/name?seconds=1")));

            Assert.That(await cluster.MeasureAsync(() => others), Is.LessThan(Seconds(1.1)));
            Assert.That((await others).Append(await first), Is.All.EqualTo("web1"));
            await cluster.UntilIdleAsync();

            // Both have cached the former holder, which refuses before it reads the body.
            Assert.That(await hosts[0].GetAsync("/jobs/1/name"), Is.EqualTo("web0"));
            await cluster.UntilIdleAsync();
            using IKeyHold hold = await hosts[0].HoldAsync("jobs/1");
            Assert.That(await hosts[2].GetAsync("/jobs/1/upload", new ByteArrayContent(RoutedApp.Block)), Is.EqualTo("1"));
            Assert.That(hosts.Select(static host => host.Get<RoutedApp>().Started.Count), Is.EqualTo([2, 4, 0]));
        });

    [Test]
    public Task Hold_in_a_routed_request_should_need_no_network() => TestCluster.RunAsync(1, static async cluster =>
    {
        await cluster.StartWebAsync(Map);
        TestHost owner = await cluster.StartWebAsync(Map);
        string path = $"/take/{owner.FindOwnedKey()[5..]}";

        Assert.That(await cluster.Hosts[0].GetAsync(path), Is.EqualTo("taken"));
        Assert.That(await owner.GetAsync(path), Is.EqualTo("conflict"));

        static void Map(WebApplication web) => web.MapGet("/take/{id}", static (string id, IHolders holders) =>
            holders.TryHoldAsync($"jobs/{id}").AsTask() is { IsCompleted: true } taking
                ? taking.Result is null ? "conflict" : "taken"
                : "waits").RouteToHolder("jobs/{id}");
    });

    [TestCase("/int/007", "7")]
    [TestCase("/int/+7", "7")]
    [TestCase("/range/-07", "-7")]
    [TestCase("/typed/007", "7")]
    [TestCase("/named/007", "7")]
    [TestCase("/text/007", "007")]
    [TestCase("/guid/{0F8FAD5B-D9CB-469F-A165-70867728950E}", "0f8fad5b-d9cb-469f-a165-70867728950e")]
    [TestCase("/outer/1/inner/2", "2")]
    public Task Spellings_of_one_value_should_have_one_key(string path, string value) =>
        TestCluster.RunAsync(1, (string[])[path, value], static async (cluster, input) =>
        {
            (TestHost holder, TestHost entry) = (await cluster.StartWebAsync(Map), await cluster.StartWebAsync(Map));
            await holder.HoldAsync($"rooms/{input[1]}");

            Assert.That(await entry.GetAsync(input[0]), Is.EqualTo("web0"));

            static void Map(WebApplication web)
            {
                foreach (string route in (string[])["/int/{id:int}", "/range/{id:range(-9,9)}", "/text/{id}", "/guid/{ID:guid}"])
                {
                    web.MapGet(route, static (INode node) => node.Name).RouteToHolder("rooms/{id}");
                }

                web.MapGroup("/typed").RouteToHolder("rooms/{id}").MapGet("/{id}", static (long id, INode node) => node.Name);
                web.MapGet("/named/{id}", static ([FromRoute(Name = "id")] int room, INode node) => node.Name).RouteToHolder("rooms/{id}");
                web.MapGroup("/outer/{a}").RouteToHolder("rooms/{a}")
                    .MapGet("/inner/{b}", static (INode node) => node.Name).RouteToHolder("rooms/{b}");
            }
        });

    [Test]
    [Seeds]
    public Task Deployment_under_load_should_fail_no_short_request_and_run_none_twice() =>
        TestCluster.RunManyAsync(SeedsAttribute.Of(Enumerable.Range(1, 30)), static async cluster =>
        {
            List<TestHost> ready = [.. await cluster.StartFarmAsync(3)];
            List<RoutedApp> apps = [.. ready.Select(static host => host.Get<RoutedApp>())];
            List<(TestHost Entry, Task<string> Reply)> requests = [];
            cluster.Latency = TimeSpan.FromMilliseconds(3);
            Task deployment = DeployAsync();

            // The requests overlap, so they alone would keep each key on its first holder.
            while (!deployment.IsCompleted)
            {
                TestHost entry = ready[cluster.Random.Next(ready.Count)];
                requests.Add((entry, entry.GetAsync($"/jobs/{requests.Count % 3}/name?seconds=0.05&n={requests.Count}")));
                await cluster.DelayAsync(TimeSpan.FromMilliseconds(3));
            }

            await deployment;
            Assert.That(await Task.WhenAll(requests.Select(static request => request.Reply)), Is.All.StartsWith("web"));
            Assert.That(apps.SelectMany(static app => app.Started), Is.Unique.And.Exactly(requests.Count).Items);
            await cluster.UntilIdleAsync();

            async Task DeployAsync()
            {
                foreach (TestHost old in ready.ToArray())
                {
                    ready.Add(await cluster.StartWebAsync());
                    apps.Add(ready[^1].Get<RoutedApp>());
                    ready.Remove(old);

                    // Unlike Kestrel, the test server does not wait for its requests.
                    await Task.WhenAll(requests.Where(request => request.Entry == old).Select(static request => request.Reply));
                    Assert.That(await cluster.MeasureAsync(() => cluster.StopAsync(old)), Is.LessThan(Seconds(1)));
                }
            }
        });

    [Test]
    public Task Stopping_holder_should_serve_a_key_while_an_earlier_stream_is_open() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(2);
            IKeyHold hold = await hosts[0].HoldAsync("jobs/1");
            using HttpResponseMessage events = await hosts[1].OpenAsync("/jobs/1/events?lingerSeconds=20");
            hold.Dispose();

            Task stopping = cluster.StopAsync(hosts[0]);

            await cluster.DelayAsync(Seconds(1));
            Assert.That(await hosts[1].GetAsync("/jobs/1/name"), Is.EqualTo("web0"));
            await stopping;
            Assert.That(await events.Content.ReadAsStringAsync(), Is.EqualTo("web0\n"));
        });

    [Test]
    public Task Killed_holder_should_cause_502_or_a_cut_and_no_second_run() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(2);
        await hosts[0].HoldAsync("jobs/1");
        Task<string> waiting = hosts[1].GetAsync("/jobs/1/name?seconds=100");
        Task<string> streaming = hosts[1].GetAsync("/jobs/1/events");
        await cluster.DelayAsync(Seconds(60));
        Assert.That(waiting.IsCompleted, Is.False, "A slow request has no timeout.");

        cluster.Kill(hosts[0]);

        await cluster.DelayAsync(Seconds(0.5));
        Assert.That(waiting.IsCompleted ? await waiting : "", Is.EqualTo("502"));
        Assert.That(streaming.IsFaulted, "A truncated response must not look complete.");
        Assert.That(hosts[1].Get<RoutedApp>().Started, Is.Empty);
        Assert.That(cluster.FindEvents(EventIds.ForwardedRequestBroken), Has.Length.EqualTo(1));
        await cluster.UntilIdleAsync();
    });

    [Test]
    public Task Holder_should_abort_a_request_whose_client_or_entry_is_gone([Values("client", "kill", "stop")] string gone) =>
        TestCluster.RunAsync(1, gone, static async (cluster, gone) =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(2);
            IKeyHold hold = await hosts[0].HoldAsync("jobs/1");
            HttpResponseMessage events = await hosts[1].OpenAsync("/jobs/1/events");
            hold.Dispose();
            Assert.That(hosts[0].Get<RoutedApp>().Running, Is.EqualTo(1));

            if (gone == "stop")
            {
                Assert.That(await cluster.MeasureAsync(() => cluster.StopAsync(hosts[1])), Is.LessThan(Seconds(1)));
            }
            else if (gone == "kill")
            {
                cluster.Kill(hosts[1]);
            }
            else
            {
                events.Dispose();
            }

            await cluster.UntilAsync(() => hosts[0].Get<RoutedApp>().Running == 0, Seconds(0.5));
            await cluster.UntilIdleAsync();
            Assert.That(cluster.FindEvents(EventIds.ForwardedRequestBroken), Is.Empty);
        });

    [Test]
    public Task Stream_should_end_on_both_sides_of_a_broken_link() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(3);
        await hosts[0].HoldAsync("jobs/1");
        Task<string> streaming = hosts[1].GetAsync("/jobs/1/events");
        await cluster.DelayAsync(Seconds(60));
        Assert.That(streaming.IsCompleted, Is.False);

        cluster.Cut(hosts[0], hosts[1]);

        await cluster.UntilAsync(() => streaming.IsFaulted && hosts[0].Get<RoutedApp>().Running == 0, Seconds(18));
    });

    [Test]
    public Task Stream_should_survive_a_pause_that_slower_failure_detection_tolerates() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Action<IServiceCollection> slower = static services =>
                services.PostConfigure<NodeOptions>(
                    static options => options.Membership = NodeOptions.Wan().Membership);
            TestHost holder = await cluster.StartWebAsync(addFirst: slower);
            TestHost entry = await cluster.StartWebAsync(addFirst: slower);
            await holder.HoldAsync("jobs/1");
            Task<string> streaming = entry.GetAsync("/jobs/1/events");
            await cluster.DelayAsync(Seconds(1));

            cluster.Pause(holder, Seconds(25));

            await cluster.DelayAsync(Seconds(60));
            Assert.That((streaming.IsCompleted, holder.Get<RoutedApp>().Running), Is.EqualTo((false, 1)));
        });

    [Test]
    public Task Completed_response_should_reach_a_slow_client_although_its_holder_is_killed() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost holder, TestHost entry) = (await cluster.StartWebAsync(Map), await cluster.StartWebAsync(Map));
            await holder.HoldAsync("report");
            using HttpResponseMessage response = await entry.OpenAsync("/report");
            await cluster.DelayAsync(Seconds(1));

            cluster.Kill(holder);

            await cluster.DelayAsync(Seconds(1));
            Assert.That(await response.Content.ReadAsByteArrayAsync(), Has.Length.EqualTo(150_000));

            static void Map(WebApplication web) => web.MapGet("/report", static async (HttpResponse response) =>
            {
                await response.Body.WriteAsync(new byte[150_000]);
                await response.CompleteAsync();
                await new TaskCompletionSource().Task;
            }).RouteToHolder("report");
        });

    /// <remarks>The differential test lacks these steps, because Kestrel's protocols differ in them.</remarks>
    [Test]
    public Task Cancelled_flushes_and_an_empty_write_after_completion_should_lose_nothing() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            byte[] bytes = new byte[9_000_000];
            cluster.Random.NextBytes(bytes);
            TaskCompletionSource written = new();
            TaskCompletionSource ended = new();
            (TestHost holder, TestHost entry) = (await cluster.StartWebAsync(Map), await cluster.StartWebAsync(Map));
            await holder.HoldAsync("report");

            using HttpResponseMessage response = await entry.OpenAsync("/report");
            await cluster.UntilAsync(() => written.Task.IsCompleted, Seconds(1));

            Assert.That((await response.Content.ReadAsByteArrayAsync()).SequenceEqual(bytes));
            await cluster.UntilAsync(() => ended.Task.IsCompleted, Seconds(1));

            void Map(WebApplication web) => web.MapGet("/report", async (HttpResponse response) =>
            {
                foreach (byte[] block in bytes.Chunk(300_000))
                {
                    response.BodyWriter.Write(block);
                    Task flushing = response.BodyWriter.FlushAsync().AsTask();
                    response.BodyWriter.CancelPendingFlush();
                    await flushing;
                }

                written.SetResult();
                await response.CompleteAsync();
                await response.Body.WriteAsync(Array.Empty<byte>());
                ended.SetResult();
            }).RouteToHolder("report");
        });

    [Test]
    public Task Idle_stream_should_survive_a_link_that_breaks_briefly_and_often() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(3);
            await hosts[0].HoldAsync("jobs/1");
            Task<string> streaming = hosts[1].GetAsync("/jobs/1/events");

            for (int cut = 0; cut < 10; cut++)
            {
                await cluster.DelayAsync(Seconds(10.7));
                cluster.Cut(hosts[0], hosts[1]);
                await cluster.DelayAsync(Seconds(5));
                cluster.Heal();
            }

            Assert.That((streaming.IsCompleted, hosts[0].Get<RoutedApp>().Running), Is.EqualTo((false, 1)));
        });

    [Test]
    public Task Streams_should_end_on_both_sides_of_a_long_partition_and_work_afterwards() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            cluster.CutsEndConnections = true;
            TestHost[] hosts = await cluster.StartFarmAsync(2);
            await hosts[0].HoldAsync("jobs/1");
            Task<string> streaming = hosts[1].GetAsync("/jobs/1/events");
            await cluster.DelayAsync(Seconds(1));

            cluster.Cut(hosts[0], hosts[1]);
            await cluster.DelayAsync(Seconds(120));
            cluster.Heal();

            await cluster.DelayAsync(Seconds(30));
            Assert.That((streaming.IsFaulted, hosts[0].Get<RoutedApp>().Running), Is.EqualTo((true, 0)));
            Assert.That(await hosts[1].GetAsync("/jobs/1/download?blocks=20"), Has.Length.GreaterThan(500_000));
            Assert.That(hosts[0].Get<RoutedApp>().Started, Has.Count.EqualTo(2));
        });

    [Test]
    [Category("Slow")]
    public Task Small_request_should_not_wait_behind_200_downloads() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(2);
        await hosts[0].HoldAsync("jobs/1");
        hosts[0].UploadLimit = 100_000_000 / 8;

        TimeSpan besideOne = await MeasureWithFurtherAsync(1);
        TimeSpan besideMany = await MeasureWithFurtherAsync(199);

        cluster.Log($"Beside one download: {besideOne}. Beside 200: {besideMany}.");
        Assert.That(besideMany, Is.LessThan(2 * besideOne));

        async Task<TimeSpan> MeasureWithFurtherAsync(int downloads)
        {
            for (int i = 0; i < downloads; i++)
            {
                _ = DownloadAsync();
            }

            await cluster.DelayAsync(Seconds(1));
            return await cluster.MeasureAsync(async () =>
            {
                for (int i = 0; i < 20; i++)
                {
                    await hosts[1].GetAsync("/jobs/1/name");
                }
            }) / 20;
        }

        async Task DownloadAsync() =>
            await (await hosts[1].OpenAsync("/jobs/1/download?blocks=100000")).Content.CopyToAsync(Stream.Null);
    });

    [Test]
    public Task Stalled_downloads_should_stay_within_the_memory_and_leave_space_for_others_until_it_is_full(
        [Values(0, 1)] int small) => TestCluster.RunAsync(1, small, static async (cluster, small) =>
        {
            const int Limit = 1 << 20;
            TestHost holder = await cluster.StartWebAsync(limits: new RoutingLimits(small == 0 ? Limit : 100 * Limit));
            TestHost entry = await cluster.StartWebAsync(limits: new RoutingLimits(small == 1 ? Limit : 100 * Limit));
            IKeyHold hold = await holder.HoldAsync("jobs/1");
            using IDisposable bounded = cluster.Always(() => cluster.Hosts[small].Measure().Bytes <= Limit);
            List<HttpResponseMessage> stalled = [];
            do
            {
                stalled.Add(await entry.OpenAsync("/jobs/1/download?blocks=1000"));
                if (stalled.Count == 100)
                {
                    using HttpResponseMessage healthy = await entry.OpenAsync("/jobs/1/download?blocks=20");
                    Assert.That(await healthy.Content.ReadAsByteArrayAsync(), Has.Length.EqualTo(20 * RoutedApp.BlockBytes));
                }
            }
            while (stalled[^1].StatusCode == HttpStatusCode.OK && stalled.Count < 1000);

            Assert.That(stalled[^1].StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
            Assert.That(stalled, Has.Count.InRange(101, 260));
            Assert.That(holder.Get<RoutedApp>().Running, Is.EqualTo(stalled.Count - 1));
            stalled.ForEach(static response => response.Dispose());
            await cluster.DelayAsync(Seconds(1));
            Assert.That(await entry.GetAsync("/jobs/1/name"), Is.EqualTo("web0"));
            hold.Dispose();
            await cluster.UntilIdleAsync();
        });

    [Test]
    [Category("Slow")]
    public Task Heap_of_192_MiB_should_carry_2500_idle_streams() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(2, new RoutingLimits((192 << 20) / 8));
        await hosts[0].HoldAsync("jobs/1");

        HttpResponseMessage[] open = await Task.WhenAll(Enumerable.Range(0, 2500).Select(_ => hosts[1].OpenAsync("/jobs/1/events")));

        Assert.That(open.Select(static response => response.StatusCode), Is.All.EqualTo(HttpStatusCode.OK));
    });

    [Test]
    public Task Holder_should_not_run_an_endpoint_that_it_does_not_route() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost holder = await cluster.StartWebAsync(static web => web.MapGet("/admin/{id}", static () => "secret"));
        TestHost entry = await cluster.StartWebAsync(static web => web.MapGet("/admin/{id}", static () => "").RouteToHolder("jobs/{id}"));
        await holder.HoldAsync("jobs/1");

        Assert.That(await entry.GetAsync("/admin/1"), Is.EqualTo("503"));
        Assert.That(cluster.FindEvents(EventIds.EndpointNotRouted), Has.Length.EqualTo(1));
    });

    [Test]
    public Task Forged_token_should_reach_no_other_application_and_no_other_endpoint() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost shop = await cluster.StartWebAsync(Map);
            TestHost otherShop = await cluster.StartWebAsync(Map);
            TestHost admin = await cluster.StartWebAsync(Map, application: "admin");
            string adminToken = await NegotiateAsync(admin);
            string shopToken = await NegotiateAsync(otherShop);

            Assert.That(await shop.GetAsync($"/hub?id={shopToken}"), Is.Empty, "the first poll of a connection");
            Assert.That(await shop.GetAsync($"/hub?id={adminToken}"), Is.EqualTo("404"));
            Assert.That(await shop.GetAsync($"/plain?id={shopToken}"), Is.EqualTo("web0"));
            foreach (string forged in (string[])[$"{otherShop.Node.Id}.x", $"{otherShop.Node.Id}.", ".", $"{otherShop.Node.Id}.{adminToken}", $"{shopToken}&id={adminToken}"])
            {
                Assert.That(await shop.GetAsync($"/hub?id={forged}"), Is.EqualTo("404").Or.EqualTo("400"), forged);
            }

            await cluster.UntilIdleAsync();

            static void Map(WebApplication web) => web.MapGet("/plain", static (INode node) => node.Name);

            static async Task<string> NegotiateAsync(TestHost host) =>
                JsonElement.Parse(await host.GetAsync("/hub/negotiate?negotiateVersion=1", new StringContent("")))
                    .GetProperty("connectionToken").GetString()!;
        });

    [Test]
    public Task Anonymous_requests_for_new_keys_should_leave_nothing_behind() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(3);

        await Task.WhenAll(Enumerable.Range(0, 500).Select(i => hosts[i % 3].GetAsync($"/jobs/{i / 2}{new string('x', 4000)}/name")));

        await cluster.UntilIdleAsync();
    });

    [Test]
    public Task Hub_should_work_in_a_test_cluster_without_sticky_sessions(
        [Values(HttpTransportType.WebSockets, HttpTransportType.ServerSentEvents, HttpTransportType.LongPolling)] HttpTransportType transport) =>
        TestCluster.RunAsync(1, transport, static async (cluster, transport) =>
        {
            TestHost[] hosts = await cluster.StartFarmAsync(3);
            HubConnection hub = new HubConnectionBuilder().WithUrl("http://shop.test/hub", transport, options =>
            {
                options.HttpMessageHandlerFactory = _ => new RoundRobin(hosts);
                options.WebSocketFactory = async (context, token) =>
                    await VirtualBrowser.ServerOf(hosts[1]).CreateWebSocketClient().ConnectAsync(context.Uri, token);
            }).Build();

            await hub.StartAsync();

            for (int i = 0; i < 4; i++)
            {
                Assert.That(await hub.InvokeAsync<string>(nameof(RoutedApp.NameHub.Name)), Is.EqualTo("web0"));
            }

            await hub.DisposeAsync();
            await cluster.UntilIdleAsync();
        });

    [Test]
    public Task Open_socket_should_attract_the_requests_for_its_key() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartFarmAsync(3);
        using WebSocket first = await ConnectAsync(hosts[0]);
        using WebSocket second = await ConnectAsync(hosts[1]);
        await first.CloseAsync(WebSocketCloseStatus.NormalClosure, null, default);

        await second.SendAsync("ring"u8.ToArray(), WebSocketMessageType.Text, endOfMessage: true, default);

        Assert.That((await second.ReceiveAsync(new byte[9], default)).Count, Is.EqualTo(4));
        Assert.That(await hosts[2].GetAsync("/jobs/1/name"), Is.EqualTo("web0"));
        await second.CloseAsync(WebSocketCloseStatus.NormalClosure, null, default);
        Assert.That(second.CloseStatusDescription, Is.EqualTo("bye"));
        await cluster.UntilIdleAsync();

        static Task<WebSocket> ConnectAsync(TestHost host) =>
            VirtualBrowser.ServerOf(host).CreateWebSocketClient().ConnectAsync(new Uri("ws://shop.test/jobs/1/socket"), default);
    });

    /// <summary>A proxy that sends each request to the next host.</summary>
    private sealed class RoundRobin(TestHost[] hosts) : HttpMessageHandler
    {
        private int _next;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            new HttpMessageInvoker(VirtualBrowser.ServerOf(hosts[_next++ % hosts.Length]).CreateHandler()).SendAsync(request, cancellationToken);
    }
}
