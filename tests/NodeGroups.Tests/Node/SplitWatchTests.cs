using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using NodeGroups.Runtime;
using NodeGroups.Tests.Processes;

namespace NodeGroups.Tests;

/// <summary>On a share that hides locks, a node with another key starts, and then stops its program.</summary>
[Platform(Exclude = "Win", Reason = "A locked file cannot be deleted there.")]
internal sealed class SplitWatchTests
{
    private const string Cause = "second cluster.* key";

    [Test]
    public Task Node_without_a_host_should_stop_and_log_why() => RunWithOlderNodeAsync(async configure =>
    {
        using AwaitedLog log = new();
        NodeOptions options = new() { LoggerFactory = log };
        configure(options);
        await using INode younger = await Node.StartAsync(options);

        await younger.Stopped;

        Assert.That((await log.FirstAsync(1081)).Message, Does.Match(Cause));
    });

    [Test]
    public Task Run_of_an_application_should_throw() => RunWithOlderNodeAsync(configure =>
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddNodeGroups(configure);

        Assert.That(() => builder.Build().RunAsync(), Throws.TypeOf<JoinFailedException>().With.Message.Match(Cause));
        return Task.CompletedTask;
    });

    [Test]
    public Task Stand_alone_host_should_exit_as_after_a_failed_join() => RunWithOlderNodeAsync(async configure =>
    {
        using StringWriter error = new();

        int code = await NodeHost.RunAsync(
            [], new NodeHostOptions { Configure = configure, Output = TextWriter.Null, Error = error });

        Assert.That(code, Is.EqualTo(NodeExitCode.JoinFailed));
        Assert.That(error.ToString(), Does.Match($"error: .*{Cause}"));
    });

    /// <summary>Such a file has no ID, so only a dial shows that its writer is not the process that was
    /// killed.</summary>
    [Test]
    public async Task Node_should_keep_running_if_a_successor_writes_a_file_of_version_1()
    {
        using TemporaryFolder folder = new();
        using Socket reserved = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        reserved.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        NodeAddress address = NodeAddress.Loopback(((IPEndPoint)reserved.LocalEndPoint!).Port);
        SeedFolder seeds = new(new ProcessSharedDisk(), folder.Path("seeds"), "default");
        DateTime written = seeds.Write(address).UtcDateTime;
        string file = Directory.GetFiles(seeds.Folder).Single();
        await using Node node = await Node.StartAsync(new NodeOptions { SeedsFolder = folder.Path("seeds") });
        await node.SeedFolderEntry!.FindAsync(CancellationToken.None);

        reserved.Close();
        await using Node successor = await Node.StartAsync(new NodeOptions { Listen = address });
        File.SetLastWriteTimeUtc(file, written.AddSeconds(1));
        await node.SeedFolderEntry.FindAsync(CancellationToken.None);

        await node.All.WaitForMembersAsync(2);
        Assert.That(node.Failure, Is.Null);
    }

    private static async Task RunWithOlderNodeAsync(Func<Action<NodeOptions>, Task> runYounger)
    {
        using TemporaryFolder folder = new();
        NodeOptions options = new();
        Configure(options);
        await using INode older = await Node.StartAsync(options);
        File.Delete(Directory.GetFiles(folder.Path("seeds"), "*.lock", SearchOption.AllDirectories).Single());

        await Task.Run(() => runYounger(Configure)).WaitAsync(TimeSpan.FromSeconds(50));

        Assert.That(older.GetHealth().IsReady);

        void Configure(NodeOptions one)
        {
            one.SeedsFolder = folder.Path("seeds");
            one.Security = ClusterSecurity.FromKey(ClusterSecurity.CreateKey());
            one.Membership = one.Membership with { RejoinInterval = TimeSpan.FromMilliseconds(200) };
        }
    }
}
