using System.Text;
using System.Text.Json;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>The texts of errors that do not depend on the kind of call.</summary>
internal sealed class CallErrorTextTests
{
    [TestCase("orders.get", " To wait longer, raise CallOptions.Timeout.")]
    [TestCase(ReservedNames.Spawn, " To wait longer, raise CallOptions.Timeout.")]
    [TestCase("nodegroups.groups.put", "")]
    public void Timeout_should_name_the_option_only_if_the_caller_has_it(string method, string advice)
    {
        CallFailure failure =
            CallErrors.Describe(new RawReply(CallResult.TimedOut, "", default), method, TimeSpan.FromSeconds(0.25));

        Assert.That(failure.Error.Message, Is.EqualTo($"No reply to '{method}' arrived within 0.25 s.{advice}"));
    }

    [Test]
    public void Limit_of_pending_calls_should_have_a_cause()
    {
        CallFailure failure = CallErrors.Describe(new RawReply(CallResult.Busy, "", default), "m", TimeSpan.Zero);

        Assert.That(failure.Error.Message, Does.StartWith("Too many calls are in progress"));
    }

    [Test]
    public void Cause_of_an_unreadable_result_should_be_printable_and_bounded()
    {
        JsonException cause = new($"a\r\n{new string('€', 5000)}");

        string message = CallErrors.DescribeUnreadable("m", typeof(int), cause).Error.Message;

        Assert.That(message, Does.StartWith("The result of 'm' could not be read as Int32: JsonException: a\ufffd\ufffd€"));
        Assert.That(Encoding.UTF8.GetByteCount(message), Is.AtMost(1024));
    }

    [Test]
    public async Task Call_to_an_empty_group_should_name_the_method()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        IGroup empty = node.Groups.Put("empty", []);
        Func<ValueTask<int>>[] calls =
        [
            () => empty.CallAnyAsync(Methods.Echo, 1),
            () => empty.CallFirstAsync(Methods.Echo, 1),
            () => node.All.Where("role", "none").CallAnyAsync(Methods.Echo, 1),
        ];

        foreach (Func<ValueTask<int>> call in calls)
        {
            await Assert.ThatAsync(
                () => call().AsTask(),
                Throws.TypeOf<CallFailedException>().With.Message.StartsWith($"The call to '{Methods.Echo.Name}' failed"));
        }
    }

    [Test]
    public async Task Result_that_is_too_large_should_point_to_paging()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        RpcMethod<int, string> large = RpcMethod.Create<int, string>("large");
        node.Handle(large, static (length, _, _) => ValueTask.FromResult(new string('x', length)));

        await Assert.ThatAsync(
            () => node.CallAsync(node.Address, large, 2_000_000, null, cluster.Token).AsTask(),
            Throws.TypeOf<CallFailedException>().With.Message.Contains("\"Return a large result\" in docs/calls.md"));
    }
}
