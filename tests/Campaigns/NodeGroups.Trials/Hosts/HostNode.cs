using System.Diagnostics;
using System.Globalization;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The node on a host of the experiments <c>cut</c> and <c>flood</c>. It reads commands from standard input,
/// prints their results and each change of its view, and ends with that input.</summary>
/// <remarks>A printed line has a word, a stamp and a number. Stamps are of the monotonic clock that all processes of a
/// machine share.</remarks>
internal sealed class HostNode
{
    /// <summary>The argument that makes this program one; the host's number, that of the seed node and the number of
    /// nodes that start at the same time follow.</summary>
    public const string Switch = "host-node";

    /// <summary>The port of the first node on each host.</summary>
    public const int Port = 7400;

    /// <summary>Printed before the node starts.</summary>
    public const string Start = "start";

    /// <summary>Printed with the number of members in view.</summary>
    public const string View = "view";

    /// <summary>Calls the node on the host of a number until it answers, and prints the same then.</summary>
    public const string Call = "call";

    /// <summary>Publishes ten messages a second.</summary>
    public const string Publish = "publish";

    /// <summary>Publishes no more, and prints the same with the number published.</summary>
    public const string End = "end";

    /// <summary>Waits for so many messages, its own too, and prints the same with the number that came.</summary>
    public const string Await = "await";

    /// <summary>Prints the same with the milliseconds of processor time used so far.</summary>
    public const string Processor = "processor";

    private const int MostMessages = 1_000_000;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);
    private static readonly CallOptions s_brief = CallOptions.Default with { Timeout = TimeSpan.FromSeconds(1) };
    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("cut.echo");
    private static readonly Topic<int> s_news = Topic.Create<int>("cut.news");
    private readonly Node _node;
    private readonly int _host;
    private readonly HashSet<int> _received = [];
    private readonly TaskCompletionSource _complete = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _expected = int.MaxValue;
    private volatile bool _hasEnded;

    private HostNode(Node node, int host)
    {
        _node = node;
        _host = host;
    }

    public static async Task<int> RunAsync(int host, int seed, int nodes)
    {
        Print(Start, nodes);
        Task others = Task.WhenAll(Enumerable.Range(1, nodes - 1).Select(number => Node.StartAsync(new NodeOptions
        {
            Name = $"host{host}-{number}",
            Listen = AddressOf(host).WithPort(0),
            Seeds = { AddressOf(seed) },
            Security = ClusterSecurity.InsecurePlainText(),
        }).AsTask()));
        NodeOptions options = new() { Name = $"host{host}", Listen = AddressOf(host), Seeds = { AddressOf(seed) } };
        options.Security = ClusterSecurity.InsecurePlainText();
        await using Node node = await Node.StartAsync(options);
        await others;
        node.Handle(s_echo, static (value, _, _) => ValueTask.FromResult(value));
        HostNode self = new(node, host);
        _ = self.ReceiveAsync(node.All.Subscribe(s_news));
        _ = self.PrintViewsAsync();
        Task<int> publishing = Task.FromResult(0);
        while (await Console.In.ReadLineAsync() is { } line)
        {
            string[] words = line.Split(' ');
            int number = int.Parse(words[1], CultureInfo.InvariantCulture);
            switch (words[0])
            {
                case Call:
                    _ = self.CallAsync(AddressOf(number));
                    break;
                case Publish:
                    publishing = self.PublishAsync();
                    break;
                case End:
                    self._hasEnded = true;
                    Print(End, await publishing);
                    break;
                case Await:
                    _ = self.AwaitAsync(number);
                    break;
                case Processor:
                    Print(Processor, (int)Environment.CpuUsage.TotalTime.TotalMilliseconds);
                    break;
            }
        }

        return 0;
    }

    private static NodeAddress AddressOf(int host) => new(HostNetwork.AddressOf(host), Port);

    private static void Print(string what, int count) => Console.WriteLine(
        string.Create(CultureInfo.InvariantCulture, $"{what} {Stopwatch.GetTimestamp()} {count}"));

    private async Task PrintViewsAsync()
    {
        await foreach (GroupViewChange change in _node.All.WatchAsync())
        {
            Print(View, change.Current.Members.Count);
        }
    }

    private async Task CallAsync(NodeAddress address)
    {
        while (true)
        {
            try
            {
                await _node.CallAsync(address, s_echo, 1, s_brief);
                Print(Call, 1);
                return;
            }
            catch (CallFailedException)
            {
                await Task.Delay(100);
            }
        }
    }

    private async Task<int> PublishAsync()
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
        int sent = 0;
        while (!_hasEnded)
        {
            await _node.All.GossipAsync(s_news, (_host * MostMessages) + sent);
            sent++;
            await timer.WaitForNextTickAsync();
        }

        return sent;
    }

    private async Task ReceiveAsync(ISubscription<int> news)
    {
        await foreach (Rumor<int> rumor in news)
        {
            lock (_received)
            {
                _received.Add(rumor.Value);
                if (_received.Count >= _expected)
                {
                    _complete.TrySetResult();
                }
            }
        }
    }

    private async Task AwaitAsync(int count)
    {
        lock (_received)
        {
            _expected = count;
            if (_received.Count >= count)
            {
                _complete.TrySetResult();
            }
        }

        await _complete.Task.WaitAsync(s_patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_received)
        {
            Print(Await, _received.Count);
        }
    }
}
