using System.Diagnostics;
using NodeGroups.Harness;
using NodeGroups.Tests.Processes;
using NodeGroups.Values;

namespace NodeGroups.Tests.Storage;

/// <summary>Nodes and processes with a folder on the real disk.</summary>
internal sealed class DataFolderTests
{
    private static readonly ValueMap<string> s_numbers = ValueMap.Create<string>("numbers");

    [Test]
    [Category("Slow")]
    public async Task Process_should_hold_its_folder_and_lose_nothing_confirmed_when_it_is_killed()
    {
        using TemporaryFolder folder = new();
        string data = folder.Path("data");
        string program = Path.Combine(AppContext.BaseDirectory, "nodegroups-testchild.dll");
        using Process writer = OwnedProcess.Launch(
            new ProcessStartInfo("dotnet", [program, "--data-folder", data, "--start", "write-values"])
            {
                RedirectStandardOutput = true,
            });
        List<string?> lines = [];
        using StringWriter error = new();
        try
        {
            // Enough for several switches.
            while (lines.Count < 150)
            {
                lines.Add(await writer.StandardOutput.ReadLineAsync());
            }

            int exitCode = await NodeHost.RunAsync(["--data-folder", data], new NodeHostOptions { Error = error });
            Assert.That(exitCode, Is.EqualTo(7));
            Assert.That(error.ToString(), Does.StartWith($"error: The data folder {data} is in use"));
        }
        finally
        {
            writer.Kill();
            await writer.WaitForExitAsync();
        }

        lines.AddRange((await writer.StandardOutput.ReadToEndAsync()).Split('\n')[..^1]);
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("next", options => options.DataFolder = data);
        ISharedValues<string> numbers = await node.All.GetValuesAsync(s_numbers);
        string[][] confirmed = [.. lines.Where(line => line != "not stored").Select(line => line!.Trim().Split(' '))];
        Assert.That(confirmed, Is.Not.Empty);
        Assert.That(confirmed.Where(one => int.Parse(numbers.Entries[one[0]]) < int.Parse(one[1])), Is.Empty);
        Assert.That(Path.Combine(data, "aside"), Does.Not.Exist);
    }

    [Test]
    public async Task Start_that_fails_should_release_the_folder()
    {
        using TemporaryFolder folder = new();
        await using MemoryCluster cluster = new();
        await cluster.StartAsync("taken");

        Assert.ThrowsAsync<TransportException>(() => cluster.StartAsync("taken", UseFolder));
        await cluster.StartAsync("free", UseFolder);

        void UseFolder(NodeOptions options) => options.DataFolder = folder.Path("data");
    }

    [Test]
    public async Task File_in_the_place_of_the_folder_should_stop_the_start()
    {
        using TemporaryFolder folder = new();
        string file = folder.Write("data", "mine", executable: false);
        await using MemoryCluster cluster = new();

        Assert.That(
            Assert.ThrowsAsync<DataFolderException>(() => cluster.StartAsync("a", one => one.DataFolder = file)),
            Has.Message.StartsWith($"The data folder {file} cannot be opened."));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public async Task Folder_and_files_should_be_for_their_owner_only()
    {
        using TemporaryFolder folder = new();
        await using MemoryCluster cluster = new();
        await cluster.StartAsync("node", options => options.DataFolder = folder.Path("data"));

        const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Assert.That(File.GetUnixFileMode(folder.Path("data")), Is.EqualTo(owner | UnixFileMode.UserExecute));
        Assert.That(
            Directory.GetFiles(folder.Path("data")).Select(File.GetUnixFileMode), Has.Exactly(3).EqualTo(owner));
    }
}
