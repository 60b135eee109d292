using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>Has two nodes that have no connection yet begin thousands of calls to each other at once.</summary>
internal static class CallEachOtherAtOnce
{
    private const int Calls = 20_000;

    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("echo");

    public static StressCase Case { get; } = new(
        "call-each-other-at-once",
        "Calls must not be lost when two nodes dial each other at the same time.",
        RunAsync);

    private static async Task<string> RunAsync(TimeSpan time)
    {
        await using Node seed = await StartAsync(seed: null);
        using CancellationTokenSource over = new(time);
        int runs = 0;
        for (; !over.IsCancellationRequested; runs++)
        {
            await using Node left = await StartAsync(seed);
            await using Node right = await StartAsync(seed);
            await Task.WhenAll(
                Task.Run(() => CallAsync(left, right), CancellationToken.None),
                Task.Run(() => CallAsync(right, left), CancellationToken.None));
        }

        return string.Create(CultureInfo.InvariantCulture, $"{runs} pairs of nodes, {2L * runs * Calls:N0} calls.");
    }

    private static async Task<Node> StartAsync(Node? seed)
    {
        NodeOptions options = new() { HandlerQueueLimit = Calls };
        if (seed is not null)
        {
            options.Seeds.Add(seed.Address);
        }

        Node node = await Node.StartAsync(options);
        node.Handle(s_echo, static (value, _, _) => ValueTask.FromResult(value));
        return node;
    }

    /// <exception cref="StressFailedException">A call got no answer.</exception>
    private static async Task CallAsync(Node caller, Node target)
    {
        Task<int>[] calls = new Task<int>[Calls];
        for (int i = 0; i < Calls; i++)
        {
            calls[i] = caller.CallAsync(target.Address, s_echo, i).AsTask();
        }

        try
        {
            await Task.WhenAll(calls);
        }
        catch (CallFailedException failure)
        {
            int failed = calls.Count(static call => call.IsFaulted);
            throw new StressFailedException($"{failed} of {Calls} calls failed. The first: {failure.Message}");
        }
    }
}
