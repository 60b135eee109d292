using NodeGroups;

namespace TestChild;

/// <summary>Code of a child that throws.</summary>
internal static class FaultyCode
{
    private static readonly RpcMethod<string, string> s_fail = RpcMethod.Create<string, string>("test.fail");

    /// <summary>Registers a handler that throws, and one that ends the process.</summary>
    public static ValueTask Serve(INode node, string? argument, CancellationToken cancellationToken)
    {
        node.Handle(s_fail, (text, _, _) => Fail(text));
        node.Handle(StartActions.Exit, (text, _, _) =>
        {
            Environment.Exit(43);
            return ValueTask.FromResult(text);
        });
        return ValueTask.CompletedTask;
    }

    /// <summary>Throws an exception that is larger than a pipe, and then copies a line from input to output.</summary>
    public static async ValueTask FillErrorPipeAsync(INode node, string? argument, CancellationToken cancellationToken)
    {
        node.Handle(s_fail, (_, _, _) => Fail(new string('x', 2_000_000)));
        await node.All.CallAllAsync(s_fail, "", cancellationToken);
        Console.WriteLine(await Console.In.ReadLineAsync(cancellationToken));
    }

    private static ValueTask<string> Fail(string text) =>
        throw new InvalidOperationException(text, new IOException("no disk"));
}
