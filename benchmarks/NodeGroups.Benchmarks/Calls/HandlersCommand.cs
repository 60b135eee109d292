using System.CommandLine;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Calls;

/// <summary>Compares a handler of <c>AddNodeGroupsHandler</c>, which gets a scoped service, with one of <c>node.Handle</c>. Both
/// are on one node, which another calls over TCP, and their rounds alternate.</summary>
internal static class HandlersCommand
{
    private const int Bytes = 100;

    private static readonly Option<int> s_callers = Declare.Number("--callers", "The calls at a time.", 64, 1, 10_000);
    private static readonly Option<int> s_rounds = Declare.Number("--rounds", "The rounds of each, after two for warming up.", 9, 1, 1000);
    private static readonly Option<double> s_seconds = Declare.Positive("--seconds", "The time of a round.", 1, 600);

    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_plain = RpcMethod.CreateBytes("plain");
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_scoped = RpcMethod.CreateBytes("scoped");

    public static Command Create()
    {
        Command command = new("handlers", "Compares the calls a second of AddNodeGroupsHandler with those of node.Handle.")
        {
            s_callers, s_rounds, s_seconds,
        };
        command.SetAction(static (arguments, _) => RunAsync(arguments));
        return command;
    }

    private static async Task RunAsync(ParseResult arguments)
    {
        await using ServiceProvider services = new ServiceCollection().AddNodeGroups(static _ => { }).AddScoped<Echo>()
            .AddNodeGroupsHandler(s_scoped, static (Echo echo, ReadOnlyMemory<byte> bytes, CancellationToken _) => echo.ReplyAsync(bytes))
            .BuildServiceProvider();
        INode server = await services.StartNodeAsync();
        using IDisposable handler = server.Handle(s_plain, static (bytes, _, _) => ValueTask.FromResult(bytes));
        await using INode caller = await Node.StartAsync(new NodeOptions { Seeds = { server.Address } });

        List<(double Plain, double Scoped)> rounds = [];
        for (int round = -2; round < arguments.GetValue(s_rounds); round++)
        {
            (double, double) rates = (await MeasureAsync(s_plain), await MeasureAsync(s_scoped));
            if (round >= 0)
            {
                rounds.Add(rates);
            }
        }

        Console.WriteLine($"node.Handle, calls a second           {Median(static round => round.Plain),10:N0}");
        Console.WriteLine($"AddNodeGroupsHandler, calls a second  {Median(static round => round.Scoped),10:N0}");
        Console.WriteLine($"median of the rounds' ratios          {Median(static round => round.Scoped / round.Plain),10:N2}");

        double Median(Func<(double Plain, double Scoped), double> figure) => rounds.Select(figure).Order().ElementAt(rounds.Count / 2);

        async Task<double> MeasureAsync(RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> method)
        {
            await using CallLoad load = new(new Calls(caller, server.Address, method), Bytes, arguments.GetValue(s_callers));
            long started = Stopwatch.GetTimestamp();
            return await load.RunAsync(TimeSpan.FromSeconds(arguments.GetValue(s_seconds))) / Stopwatch.GetElapsedTime(started).TotalSeconds;
        }
    }

    private sealed class Echo
    {
        private ReadOnlyMemory<byte> _last;

        public Task<ReadOnlyMemory<byte>> ReplyAsync(ReadOnlyMemory<byte> bytes)
        {
            _last = bytes;
            return Task.FromResult(_last);
        }
    }

    private sealed class Calls(INode caller, NodeAddress server, RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> method) : ICallSystem
    {
        public Task StartAsync(int bytes) => Task.CompletedTask;

        public Task CallAsync(ReadOnlyMemory<byte> argument) => caller.CallAsync(server, method, argument).AsTask();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
