using NodeGroups.Protocol;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Callbacks;

/// <summary>A callback needs its whole secret, which only its token holds.</summary>
internal sealed class CallbackSecretTests
{
    [TestCase(0)]
    [TestCase(31)]
    public async Task Token_with_one_wrong_digit_should_not_reach_the_callback(int place)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        char[] token = Invert(nodes[0]).Token.ToCharArray();
        int digit = Array.IndexOf(token, '.') + 1 + place;
        token[digit] = token[digit] == '0' ? '1' : '0';

        CallFailedException failure = Fail(nodes[1], new RemoteCallback<int, int>(new string(token)), 1);

        Assert.That(failure.Error.Reason, Is.EqualTo(CallResult.CallbackUnknown));
    }

    [Test]
    public async Task Secret_should_be_in_no_log_and_no_error_whatever_fails()
    {
        await using MemoryCluster cluster = new();
        using FakeLoggers loggers = new();
        Node owner = await cluster.StartAsync("owner", options => options.LoggerFactory = loggers);
        Node caller = await cluster.StartAsync("caller", options => options.LoggerFactory = loggers);
        RemoteCallback<int, int> callback = Invert(owner);

        List<CallFailedException> failures =
            [Fail(caller, callback, 0), Fail(caller, new RemoteCallback<string, int>(callback.Token), "text")];
        owner.Callbacks.Revoke(callback.Token);
        failures.Add(Fail(caller, callback, 1));
        await owner.DisposeAsync();
        failures.Add(Fail(caller, callback, 1));
        await caller.DisposeAsync();

        await owner.FlushLogAsync();
        await caller.FlushLogAsync();
        string[] lines = [.. loggers.Lines.GetSnapshot().Select(line => $"{line.Message} {line.Exception}")];
        Assert.That(lines, Has.Some.Contains(nameof(DivideByZeroException)));
        Assert.That(
            lines.Concat(failures.Select(failure => failure.ToString())),
            Has.None.Contains(callback.Token.Split('.', '@')[1]));
    }

    [Test]
    public async Task Node_should_remember_as_many_ended_callbacks_as_its_limit()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("owner", options => options.CallbackLimit = 2);
        List<RemoteCallback<int, int>> ended = [];
        for (int i = 0; i < 3; i++)
        {
            ended.Add(Invert(node));
            node.Callbacks.Revoke(ended[i].Token);
        }

        Assert.That(
            ended.Select(callback => Fail(node, callback, 1).Error.Reason),
            Is.EqualTo([CallResult.CallbackUnknown, CallResult.CallbackRevoked, CallResult.CallbackRevoked]));
    }

    private static RemoteCallback<int, int> Invert(Node node) => node.Callbacks.Create(
        (value, _, _) => ValueTask.FromResult(1 / value), CallbackJson.Default.Int32, CallbackJson.Default.Int32);

    private static CallFailedException Fail<T>(Node caller, RemoteCallback<T, int> callback, T argument) =>
        Assert.ThrowsAsync<CallFailedException>(async () => await caller.InvokeAsync(callback, argument))!;
}
