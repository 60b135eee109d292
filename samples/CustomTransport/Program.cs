// A transport of your own (UnixTransport.cs): three nodes talk through Unix sockets, and open no port.
// Expected output:
//   sockets: alpha-1.sock, beta-1.sock, gamma-1.sock
//   a call to all: alpha, beta, gamma
//   gamma received 3000000 bytes
//   the transport has counted them: True
//   after gamma has failed: alpha, beta
using CustomTransportSample;
using NodeGroups;

RpcMethod<string, string> getName = RpcMethod.Create<string, string>("name");
Topic<byte[]> files = Topic.Create<byte[]>("files");
using CancellationTokenSource limit = new(TimeSpan.FromSeconds(60));

// Only this user can access the folder, which keeps other users out of the cluster.
DirectoryInfo folder = Directory.CreateTempSubdirectory("nodes-");
UnixTransportFactory sockets = new(folder.FullName);
try
{
    await using Node alpha = await StartAsync("alpha");
    await using Node beta = await StartAsync("beta");
    await using Node gamma = await StartAsync("gamma");
    await beta.All.WaitForMembersAsync(3, limit.Token);
    Print("sockets", folder.GetFiles("*.sock").Select(file => file.Name));

    GroupReply<string> replies = await beta.All.CallAllAsync(getName, "", cancellationToken: limit.Token);
    Print("a call to all", replies.Select(reply => reply.Value));

    await using ISubscription<byte[]> inbox = gamma.All.Subscribe(files);
    await beta.All.GossipAsync(files, new byte[3_000_000], limit.Token);
    Rumor<byte[]> received = await inbox.FirstAsync(limit.Token);
    Console.WriteLine($"gamma received {received.Value.Length} bytes");

    gamma.Abort();
    await alpha.All.WaitForViewAsync(view => !view.Contains(gamma.Id), limit.Token);
    Console.WriteLine($"the transport has counted them: {sockets.Traffic.BytesSent > received.Value.Length}");
    Print("after gamma has failed", alpha.All.View.Members.Select(member => member.Name));
}
finally
{
    folder.Delete(recursive: true);
}

async Task<Node> StartAsync(string name)
{
    NodeOptions options = new()
    {
        Name = name,
        TransportFactory = sockets,
        Listen = new NodeAddress(name, 1),
        Seeds = { new NodeAddress("alpha", 1) },
    };
    Node node = await Node.StartAsync(options, limit.Token);
    node.Handle(getName, (_, _, _) => ValueTask.FromResult(name));
    return node;
}

static void Print(string what, IEnumerable<string> names) =>
    Console.WriteLine($"{what}: {string.Join(", ", names.Order())}");
