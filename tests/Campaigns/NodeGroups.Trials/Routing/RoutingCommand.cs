using System.Collections.Concurrent;
using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The system test <c>routing</c>: forwarded requests between the newest release and the current
/// code.</summary>
internal static class RoutingCommand
{
    private const int Callers = 8;

    private static readonly Option<string> s_program =
        Declare.Text("--program", "The path of RoutingApp.dll.", isRequired: true);
    private static readonly Option<string> s_from =
        Declare.Text("--from", "The path of a RoutingApp.dll that was built against a release.", isRequired: true);

    public static Experiment Command { get; } = new(
        "routing", "Forwards requests during an upgrade from a release, and back.", [s_program, s_from], RunAsync)
    {
        Details = """
            Three instances are replaced one by one while clients send short requests for three keys. While both
            versions run, each instance forwards uploads, streams and hub connections to each other one. The exit code
            is 1 if a request fails, or gets a wrong response.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        string today = Path.GetFullPath(DeploymentsCommand.FindFile(arguments, s_program));
        string released = Path.GetFullPath(DeploymentsCommand.FindFile(arguments, s_from));
        using EarlyEnd end = new(TimeSpan.FromMinutes(10));
        await using CatalogFarm farm = new(end.Token);
        using LoadBalancer balancer = new();
        ConcurrentQueue<string> problems = [];
        int started = 0;
        int requests = 0;
        while (started < 3)
        {
            await AddAsync(released);
        }

        Task replacing = ReplaceAllAsync();
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(CallAsync).Append(replacing));
        problems.ToList().ForEach(output.WriteLine);
        output.WriteLine($"{started} processes, {requests} short requests: {problems.Count} problems.");
        return problems.IsEmpty ? 0 : 1;

        async Task AddAsync(string program)
        {
            RecipeInstance instance =
                await farm.AddAsync(program, $"{(program == today ? "today" : "released")}-{++started}");
            await farm.GetAsync(instance.Url, "hold");
            balancer.Add(instance);
        }

        async Task ReplaceAllAsync()
        {
            foreach (string program in (string[])[today, today, today, released, released, released])
            {
                await AddAsync(program);
                RecipeInstance oldest = balancer.Serving[0];
                if (started == 5)
                {
                    await new ForwardingChecks(problems.Enqueue, end.Token).RunAsync(balancer.Serving);
                }

                // A load balancer lets the requests that it has sent arrive.
                balancer.Remove(oldest);
                await Task.Delay(TimeSpan.FromSeconds(1), end.Token);
                await oldest.StopAsync(end.Token);
            }
        }

        async Task CallAsync(int caller)
        {
            while (!replacing.IsCompleted)
            {
                try
                {
                    await balancer.GetFromAnyAsync($"jobs/{caller % 3}/name?milliseconds=5", end.Token);
                    Interlocked.Increment(ref requests);
                }
                catch (RecipeFailedException failure)
                {
                    problems.Enqueue(failure.Message);
                }
            }
        }
    }
}
