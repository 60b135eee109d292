using System.CommandLine;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Sessions;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Routing;

/// <summary>Compares a forwarded request, which is encrypted, with a hop through YARP without TLS.</summary>
internal static class RoutingCommand
{
    private const int Callers = 32;
    private const int StalledDownloads = 200;
    private const int Holder = 0;
    private const int Entry = 1;

    /// <summary>Two processes of one program differ by several percent, so one pair cannot show a cost of 3%.</summary>
    private const int ProcessPairs = 9;

    private static readonly Option<int> s_rounds = Declare.Number("--rounds", "The rounds of each measurement.", 9, 1, 1000);
    private static readonly Option<double> s_seconds = Declare.Positive("--seconds", "The time of each load.", 0.5, 60);
    private static readonly Option<int> s_warmUp = Declare.Number("--warm-up", "The rounds before those that count.", 8, 0, 1000);

    public static Command Create()
    {
        Command command = new("routing", "Measures forwarded requests next to a hop through YARP.") { s_rounds, s_seconds, s_warmUp };
        command.SetInterruptibleAction(static (arguments, token) => RunAsync(arguments, token).GetAwaiter().GetResult());
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken token)
    {
        (int rounds, int warmUp, double seconds) = (arguments.GetValue(s_rounds), arguments.GetValue(s_warmUp), arguments.GetValue(s_seconds));
        using SessionFarm farm = new(redis: null, token, RoutingServer.Name);
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        await farm.AddAsync();
        await farm.AddAsync();
        await farm.VisitAsync(Holder, "/hold");
        await farm.VisitAsync(Entry, $"/target?url={farm.Urls[Holder]}");
        string[] hops = [$"{farm.Urls[Entry]}/routed", $"{farm.Urls[Entry]}/yarp"];
        byte[] large = new byte[RoutingServer.LargeBytes];

        Console.WriteLine($"{"",-44}{"NodeGroups",12}{"YARP",12}{"Ratio",8}  Target");
        await CompareAsync("requests per second, 32 callers", "at least 0.7", hops, url => RateAsync(Callers, () => GetAsync($"{url}/name")));
        await CompareAsync("latency of a small GET, in µs", "at most 3", hops, async url => 1e6 / await RateAsync(1, () => GetAsync($"{url}/name")));
        await CompareAsync("latency of a small POST, in µs", "at most 4", hops, async url =>
            1e6 / await RateAsync(1, () => PostAsync($"{url}/sum", JsonContent.Create((int[])[1, 2, 3]))));
        await CompareAsync("download of 50 MB, in MB/s", "at least 0.25", hops, async url => 50 * await RateAsync(1, () => GetAsync($"{url}/download")));
        await CompareAsync("upload of 50 MB, in MB/s", "at least 0.25", hops, async url =>
            50 * await RateAsync(1, () => PostAsync($"{url}/upload", new ByteArrayContent(large))));
        Console.WriteLine($"{"heap per stalled download, in KB",-44}{await MeasureStalledAsync(farm, client, token),12:N0}{"",20}  at most 400");

        Console.WriteLine($"{Environment.NewLine}{"An endpoint that is not routed",-44}{"with routing",12}{"without",12}{"Ratio",8}  Target");
        await farm.StopAllAsync();

        // New processes take longer to reach their final code.
        warmUp *= 3;
        List<(double Ours, double Theirs)> pairs = [];
        for (int i = 0; i < ProcessPairs; i++)
        {
            using SessionFarm pair = new(redis: null, token, RoutingServer.Name);
            await pair.AddAsync();
            await pair.AddAsync(RoutingServer.WithoutRouting);
            pairs.AddRange(
                await MeasureAsync([.. pair.Urls], url => RateAsync(Callers, () => GetAsync($"{url}/direct/name"))));
        }

        Print("requests per second, 32 callers", "at least 0.97", pairs);
        return 0;

        async Task CompareAsync(string what, string target, string[] urls, Func<string, Task<double>> measure) =>
            Print(what, target, await MeasureAsync(urls, measure));

        // Each round measures both sides, so that the ratio does not depend on the machine's drift.
        async Task<List<(double Ours, double Theirs)>> MeasureAsync(string[] urls, Func<string, Task<double>> measure)
        {
            List<(double Ours, double Theirs)> results = [];
            for (int round = 0; round < warmUp + rounds; round++)
            {
                results.Add((await measure(urls[0]), await measure(urls[1])));
            }

            return results[warmUp..];
        }

        static void Print(string what, string target, List<(double Ours, double Theirs)> results)
        {
            double ratio = results.Select(static one => one.Ours / one.Theirs).Median();
            Console.WriteLine(
                $"{what,-44}{results.Select(static one => one.Ours).Median(),12:N0}{results.Select(static one => one.Theirs).Median(),12:N0}{ratio,8:F2}  {target}");
        }

        Task<double> RateAsync(int callers, Func<Task> request) => SessionServer.RepeatAsync(callers, seconds, _ => request());

        async Task GetAsync(string url)
        {
            using Stream body = await client.GetStreamAsync(url, token);
            await body.CopyToAsync(Stream.Null, token);
        }

        async Task PostAsync(string url, HttpContent body) => (await client.PostAsync(url, body, token)).EnsureSuccessStatusCode().Dispose();
    }

    /// <returns>The KB that both instances together keep for a download whose client does not read.</returns>
    private static async Task<double> MeasureStalledAsync(SessionFarm farm, HttpClient client, CancellationToken token)
    {
        double before = await MeasureHeapsAsync();
        List<Socket> stalled = [];
        while (stalled.Count < StalledDownloads)
        {
            stalled.Add(new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 });
            await stalled[^1].ConnectAsync(IPAddress.Loopback, new Uri(farm.Urls[Entry]).Port, token);
            await stalled[^1].SendAsync("GET /routed/download HTTP/1.1\r\nHost: shop\r\n\r\n"u8.ToArray(), token);
        }

        // The sockets' buffers fill first.
        await Task.Delay(TimeSpan.FromSeconds(4), token);
        await client.GetStringAsync($"{farm.Urls[Entry]}/routed/name", token);
        double during = await MeasureHeapsAsync();
        stalled.ForEach(static socket => socket.Dispose());
        return (during - before) / StalledDownloads / 1000;

        async Task<double> MeasureHeapsAsync() => await farm.QueryAsync(Holder, $"/heap") + await farm.QueryAsync(Entry, $"/heap");
    }
}
