using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Tests.Storage;

/// <summary>The values of a hosted application in a real seeds folder.</summary>
internal sealed class DefaultFolderTests
{
    private const string OtherId = "000000000000000a000000000000000a";

    private DirectoryInfo _seeds = null!;

    private DirectoryInfo Cluster => _seeds.CreateSubdirectory("cluster-default.seeds");

    private string OtherFolder => Path.Combine(Cluster.FullName, $"values-{OtherId}");

    [SetUp]
    public void CreateFolder() => _seeds = Directory.CreateTempSubdirectory();

    [TearDown]
    public void DeleteFolder() => _seeds.Delete(recursive: true);

    [Test]
    public async Task Restarts_should_keep_the_values_in_two_private_folders()
    {
        for (int run = 0; run < 4; run++)
        {
            Assert.That(await CountRunAsync(), Is.EqualTo((run, true)));
        }

        Assert.That(Cluster.GetDirectories(), Has.Length.EqualTo(2));
        Assert.That(Cluster.GetFiles("values-*.lock"), Has.Length.EqualTo(2));
        Assert.That(
            OperatingSystem.IsWindows() ? [] : Cluster.GetFiles("values-?", SearchOption.AllDirectories),
            Is.All.Property(nameof(FileInfo.UnixFileMode)).EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Test]
    [Platform(Exclude = "Win")]
    public async Task Cluster_folder_and_locks_should_have_the_usual_permissions()
    {
        await CountRunAsync();
        FileInfo usual = new(Path.Combine(_seeds.CreateSubdirectory("usual").FullName, "file"));
        await usual.Create().DisposeAsync();

        Assert.That(Cluster.UnixFileMode, Is.EqualTo(usual.Directory!.UnixFileMode));
        Assert.That(
            Cluster.GetFiles("values*.lock").Select(static file => file.UnixFileMode),
            Has.Exactly(2).Items.And.All.EqualTo(usual.UnixFileMode));
    }

    [Test]
    public async Task Data_folder_should_move_into_the_seeds_folder()
    {
        await CountRunAsync(options => options.DataFolder = OtherFolder);

        Assert.That(await CountRunAsync(), Is.EqualTo((1, true)));
    }

    [Test]
    public async Task Folder_that_is_not_read_whole_should_stay([Values("damaged", "newer", "listed")] string problem)
    {
        await CountRunAsync(options => options.DataFolder = OtherFolder);
        string file = Path.Combine(OtherFolder, "values-a");
        using Socket refusing = new(SocketType.Stream, ProtocolType.Tcp);
        refusing.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        string seed = $"node-127.0.0.1+{((IPEndPoint)refusing.LocalEndPoint!).Port}.seed";
        await (problem switch
        {
            "damaged" => File.AppendAllTextAsync(file, "garbage\n"),
            "newer" => File.AppendAllBytesAsync(file, StoreRig.Line("""{"kind":"later"}""")),

            // That node runs on a machine whose locks are not visible here.
            _ => File.WriteAllTextAsync(Path.Combine(Cluster.FullName, seed), $"{OtherId}\n"),
        });

        Assert.That(await CountRunAsync(), Is.EqualTo((1, true)));
        Assert.That(await CountRunAsync(), Is.EqualTo((2, true)));
        Assert.That(file, Does.Exist);
    }

    [Test]
    public async Task Application_that_a_test_hosts_should_store_nothing()
    {
        Assert.That(await CountRunAsync(application: typeof(INode).Assembly.GetName().Name), Is.EqualTo((0, false)));
        Assert.That(Cluster.GetDirectories(), Is.Empty);
    }

    /// <returns>The number of earlier runs, and whether this one was stored.</returns>
    private async Task<(int, bool)> CountRunAsync(Action<NodeOptions>? configure = null, string? application = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = application });
        builder.Services.AddNodeGroups(options =>
        {
            options.Listen = new NodeAddress("127.0.0.1", 0);
            options.SeedsFolder = _seeds.FullName;
            configure?.Invoke(options);
        });
        using IHost host = builder.Build();
        await host.StartAsync();
        ISharedValues<int> values =
            await host.Services.GetRequiredService<INode>().All.GetValuesAsync(ValueMap.Create<int>("counts"));
        int runs = values.GetValueOrDefault("runs", 0);
        WriteResult result = await values.SetAsync("runs", runs + 1);
        await host.StopAsync();
        return (runs, result.IsStored);
    }
}
