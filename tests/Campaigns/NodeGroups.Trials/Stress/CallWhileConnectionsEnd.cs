using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>Has nodes call each other at the moment in which their idle connections are closed.</summary>
internal static class CallWhileConnectionsEnd
{
    private const int Nodes = 8;

    private const int CallersPerPair = 2;

    private static readonly TimeSpan s_idleTimeout = TimeSpan.FromMilliseconds(100);

    private static readonly RpcMethod<int, int> s_echo = RpcMethod.Create<int, int>("echo");

    public static StressCase Case { get; } = new(
        "call-while-connections-end",
        "Calls must not be lost when connections are closed in order, encrypted ones included.",
        RunAsync);

    private static async Task<string> RunAsync(TimeSpan time)
    {
        ClusterSecurity key = ClusterSecurity.FromKey(ClusterSecurity.CreateKey());
        int[] calls = await Task.WhenAll(
            RunClusterAsync(key, time),
            RunClusterAsync(ClusterSecurity.InsecurePlainText(), time));
        return string.Create(
            CultureInfo.InvariantCulture, $"{calls[0]:N0} encrypted calls, {calls[1]:N0} in plain text.");
    }

    private static async Task<int> RunClusterAsync(ClusterSecurity security, TimeSpan time)
    {
        List<Node> nodes = [];
        try
        {
            for (int i = 0; i < Nodes; i++)
            {
                nodes.Add(await StartAsync(security, nodes));
            }

            using CancellationTokenSource over = new(time);
            int[] calls = await Task.WhenAll(
                from caller in nodes
                from target in nodes
                where caller != target
                from _ in Enumerable.Range(0, CallersPerPair)
                select Task.Run(() => CallAsync(caller, target, over.Token), CancellationToken.None));
            return calls.Sum();
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
        }
    }

    private static async Task<Node> StartAsync(ClusterSecurity security, List<Node> others)
    {
        NodeOptions options = new() { Security = security };
        options.Transport = options.Transport with { IdleTimeout = s_idleTimeout };
        others.ForEach(other => options.Seeds.Add(other.Address));
        Node node = await Node.StartAsync(options);
        node.Handle(s_echo, static (value, _, _) => ValueTask.FromResult(value));
        return node;
    }

    /// <summary>Calls after pauses around the time-out of idle connections.</summary>
    /// <exception cref="StressFailedException">A call got no answer.</exception>
    private static async Task<int> CallAsync(Node caller, Node target, CancellationToken cancellationToken)
    {
        int calls = 0;
        for (; !cancellationToken.IsCancellationRequested; calls++)
        {
            try
            {
                await caller.CallAsync(target.Address, s_echo, calls, CancellationToken.None);
            }
            catch (CallFailedException failure)
            {
                string kind = target.GetStatus().AcceptedKeys is ["plain"] ? "plain" : "encrypted";
                throw new StressFailedException($"{kind} call {calls} failed: {failure.Message}");
            }

            await Task.Delay(Random.Shared.NextDouble() * 3 * s_idleTimeout, CancellationToken.None);
        }

        return calls;
    }
}
