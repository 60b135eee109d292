// Adds up a figure from all instances of an application, although one of them fails: docs/calls.md.
// Expected output:
//   web-1: 12 open orders
//   web-2: 30 open orders
//   web-3: Faulted (InvalidOperationException: The database is not available.)
//   Total: 42 open orders on 2 of 3 instances.
using NodeGroups;

// A method has a name, an argument and a result. This one takes a country and returns a number.
RpcMethod<string, int> countOrders = RpcMethod.Create<string, int>("orders.count-open");

await using INode web1 = await StartInstanceAsync("web-1", seed: null, country => 12);
await using INode web2 = await StartInstanceAsync("web-2", seed: web1, country => 30);
await using INode web3 = await StartInstanceAsync(
    "web-3", seed: web1, country => throw new InvalidOperationException("The database is not available."));
await web1.All.WaitForMembersAsync(3);

// Call all instances at once, and wait for each for at most ten seconds.
CallOptions deadline = new() { Timeout = TimeSpan.FromSeconds(10) };
GroupReply<int> replies = await web1.All.CallAllAsync(countOrders, "Norway", deadline);

int total = 0;
foreach (MemberReply<int> reply in replies.OrderBy(reply => reply.Member.Name))
{
    if (reply.HasValue)
    {
        Console.WriteLine($"{reply.Member.Name}: {reply.Value} open orders");
        total += reply.Value;
    }
    else
    {
        Console.WriteLine($"{reply.Member.Name}: {reply.Status} ({reply.Error?.Message})");
    }
}

Console.WriteLine($"Total: {total} open orders on {replies.RepliedCount} of {replies.Count} instances.");

async Task<INode> StartInstanceAsync(string name, INode? seed, Func<string, int> queryDatabase)
{
    NodeOptions options = new() { Name = name };
    if (seed is not null)
    {
        options.Seeds.Add(seed.Address);
    }

    // A handler in the options is in place before any other instance can call it.
    options.Handle(countOrders, (country, call, cancellationToken) =>
    {
        int count = queryDatabase(country);
        return ValueTask.FromResult(count);
    });

    return await Node.StartAsync(options);
}
