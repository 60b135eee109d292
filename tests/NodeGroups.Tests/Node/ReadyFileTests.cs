using Microsoft.Extensions.Time.Testing;
using NodeGroups.Tests.Processes;

namespace NodeGroups.Tests;

/// <summary>The file that shows that a node is ready.</summary>
internal sealed class ReadyFileTests
{
    [Test]
    public async Task File_should_exist_from_the_start_of_a_node_to_its_end()
    {
        using TemporaryFolder folder = new();
        string path = folder.Write("ready", "left by a crash", executable: false);
        bool? existed = null;
        await using MemoryCluster cluster = new();
        NodeOptions options = cluster.Options("node");
        options.ReadyFile = path;
        await using Node node = await NodeStart.RunAsync(
            options, new StartPlan { Created = _ => existed = File.Exists(path) }, cluster.Token);

        Assert.That(existed, Is.False, "before the node has joined");
        Assert.That(File.Exists(path), Is.True);

        await node.DisposeAsync();
        Assert.That(File.Exists(path), Is.False);
    }

    [Test]
    public void File_should_follow_the_health_of_the_node()
    {
        using TemporaryFolder folder = new();
        string path = folder.Path("ready");
        FakeTimeProvider time = new();
        bool isReady = true;
        ReadyFile file = new(path, () => isReady, time);
        foreach (bool next in new[] { false, true })
        {
            isReady = next;
            time.Advance(TimeSpan.FromSeconds(5));
            Assert.That(File.Exists(path), Is.EqualTo(next));
        }

        file.Close();
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.That(File.Exists(path), Is.False);
    }

    [Test]
    public async Task File_that_cannot_be_written_should_stop_the_start()
    {
        using TemporaryFolder folder = new();
        await using MemoryCluster cluster = new();
        foreach (string path in new[] { folder.Path("no/such/folder"), folder.Path(".") })
        {
            Assert.That(
                async () => await cluster.StartAsync("node", options => options.ReadyFile = path),
                Throws.TypeOf<NodeOptionsException>().With.Message.Contains("ReadyFile cannot be used"));
        }
    }

    /// <summary>A host is ready when its actions are done.</summary>
    [Test]
    public async Task File_of_a_host_should_exist_while_it_is_ready()
    {
        using TemporaryFolder folder = new();
        string path = folder.Path("ready");
        using StringWriter output = new();
        using CancellationTokenSource stop = new(TimeSpan.FromSeconds(30));
        bool? existed = null;
        bool? existsLater = null;
        NodeHostOptions host = new()
        {
            Output = output,
            ChangeStart = start => start with
            {
                Created = node => _ = node.Stopped.ContinueWith(
                    _ => existsLater = File.Exists(path), TaskScheduler.Default),
            },
            OnStart = (_, _) =>
            {
                existed = File.Exists(path);
                return ValueTask.CompletedTask;
            },
        };
        using FileSystemWatcher watcher = new(folder.Path("."));
        watcher.Created += (_, _) => stop.Cancel();
        watcher.EnableRaisingEvents = true;

        Assert.That(await NodeHost.RunAsync(["--ready-file", path], host, stop.Token), Is.Zero);
        Assert.That((existed, existsLater ?? File.Exists(path)), Is.EqualTo(((bool?)false, false)));
    }
}
