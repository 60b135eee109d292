using System.Collections.Concurrent;

namespace NodeGroups.Testing.Tests;

/// <summary>Keeps the texts with which other hosts have called.</summary>
internal sealed class Mailbox
{
    public static readonly RpcMethod<string, int> Post = RpcMethod.Create<string, int>("mailbox.post");

    private readonly ConcurrentQueue<string> _texts = new();

    public IReadOnlyList<string> Texts => [.. _texts];

    public ValueTask<int> ReceiveAsync(string text)
    {
        _texts.Enqueue(text);
        return ValueTask.FromResult(text.Length);
    }
}
