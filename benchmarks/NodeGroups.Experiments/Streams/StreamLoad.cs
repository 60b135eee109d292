namespace NodeGroups.Experiments;

/// <summary>The load of a case of the experiment <c>streams</c>.</summary>
internal sealed record StreamLoad(int Nodes, int Rate, int Bytes, TimeSpan Duration, TimeSpan Warm, string Strategy)
{
    /// <summary>Reads all remaining options, with the defaults of a case.</summary>
    public static StreamLoad Take(Arguments arguments, int nodes, int mostNodes, int rate, int bytes, int warmSeconds)
    {
        StreamLoad load = new(
            arguments.Take("--nodes", nodes, 2, mostNodes),
            arguments.Take("--rate", rate, 1, 1_000_000),
            arguments.Take("--payload", bytes, StreamNode.SmallestMessage, 1 << 20),
            TimeSpan.FromSeconds(arguments.Take("--seconds", 10, 1, 600)),
            TimeSpan.FromSeconds(arguments.Take("--warm", warmSeconds, 0, 600)),
            arguments.TakeStrategy());
        arguments.End();
        return load;
    }
}
