using NodeGroups.Runtime;
using NodeGroups.Storage;
using NodeGroups.Tests.Processes;
using static NodeGroups.Tests.Storage.StoreRig;

namespace NodeGroups.Tests.Storage;

/// <summary>Real files that another program changes while a node has them open, which Windows forbids.</summary>
[Platform(Exclude = "Win")]
internal sealed class DisturbedFolderTests
{
    private static readonly Dictionary<string, Action<string>> s_changes = new()
    {
        ["delete the folder"] = static data => Directory.Delete(data, recursive: true),
        ["move the folder"] = static data => Directory.Move(data, $"{data}-old"),
        ["delete the file"] = static data => File.Delete($"{data}/values-a"),
        ["delete the spare file"] = static data => File.Delete($"{data}/values-b"),
        ["replace by an equal file"] = static data => Replace($"{data}/values-a"),
        ["empty in place"] = static data => Resize($"{data}/values-a", 0),
        ["extend in place"] = static data => Resize($"{data}/values-a", 250),
    };

    private static IEnumerable<string> Changes => s_changes.Keys.Except(["delete the spare file"]);

    [TestCaseSource(nameof(Changes))]
    public async Task Write_should_not_be_confirmed_until_the_files_are_written_anew(string change)
    {
        using TemporaryFolder folder = new();
        StoreRig rig = new();
        await using (FolderStore store = await OpenAsync(rig, folder))
        {
            Assert.That(await store.AppendAsync(GroupName.All, [Entry("a", 1)], 0));
            s_changes[change](folder.Path("data"));

            Assert.That(await store.AppendAsync(GroupName.All, [Entry("b", 2)], 0), Is.False);
            Assert.That((rig.Events.Single(), store.Unstored), Is.EqualTo((1723, 2)));
            rig.Time.Advance(TimeSpan.FromSeconds(10));
            await rig.Recovered;
            Assert.That(await store.AppendAsync(GroupName.All, [Entry("c", 3)], 0));
        }

        Assert.That(await ReadAsync(folder), Is.EqualTo("abc"));
    }

    [TestCaseSource(nameof(Changes))]
    [TestCase("delete the spare file")]
    public async Task Stop_should_restore_the_files_without_a_further_write(string change)
    {
        using TemporaryFolder folder = new();
        await using (FolderStore store = await OpenAsync(new StoreRig(), folder))
        {
            await store.AppendAsync(GroupName.All, [Entry("a", 1)], 0);
            s_changes[change](folder.Path("data"));
        }

        Assert.That(await ReadAsync(folder), Is.EqualTo("a"));
    }

    [Test]
    public async Task Switch_to_a_replaced_file_should_not_empty_the_other()
    {
        using TemporaryFolder folder = new();
        await using FolderStore store = await OpenAsync(new StoreRig(), folder);
        await store.AppendAsync(GroupName.All, [Entry("kept", 1)], 0);
        Replace(folder.Path("data/values-b"));

        store.Discard("other");

        Assert.That(await store.AppendAsync(GroupName.All, [], 0), Is.False);
        Assert.That(await File.ReadAllTextAsync(folder.Path("data/values-a")), Does.Contain("kept"));
    }

    [Test]
    public async Task Folder_that_another_node_has_taken_should_be_left_to_it()
    {
        using TemporaryFolder folder = new();
        StoreRig rig = new();
        await using FolderStore old = await OpenAsync(rig, folder);
        await old.AppendAsync(GroupName.All, [Entry("a", 1)], 0);
        Directory.Delete(folder.Path("data"), recursive: true);
        await using (FolderStore next = await OpenAsync(new StoreRig(), folder))
        {
            await old.DisposeAsync();
            Assert.That(await next.AppendAsync(GroupName.All, [Entry("b", 2)], 0));
        }

        Assert.That(rig.Events, Is.EqualTo((int[])[1723, 1727]));
        Assert.That(await ReadAsync(folder), Is.EqualTo("b"));
    }

    [Test]
    public async Task File_that_is_a_link_should_take_writes()
    {
        using TemporaryFolder folder = new();
        Directory.CreateDirectory(folder.Path("data"));
        File.CreateSymbolicLink(folder.Path("data/values-a"), folder.Write("target", "", executable: false));
        await using FolderStore store = await OpenAsync(new StoreRig(), folder);

        Assert.That(await store.AppendAsync(GroupName.All, [Entry("a", 1)], 0));
    }

    private static Task<FolderStore> OpenAsync(StoreRig rig, TemporaryFolder folder) =>
        FolderStore.OpenAsync(ProcessDisk.Instance, folder.Path("data"), "default", rig.Time, rig.Log);

    private static async Task<string> ReadAsync(TemporaryFolder folder)
    {
        StoreRig rig = new();
        await using FolderStore store = await OpenAsync(rig, folder);
        Assert.That(rig.Events, Is.Empty);
        return string.Concat(store.Read(GroupName.All).Entries.Select(static entry => entry.Key.Key).Order());
    }

    private static void Replace(string file)
    {
        File.Copy(file, $"{file}.new");
        File.Move($"{file}.new", file, overwrite: true);
    }

    private static void Resize(string file, int length)
    {
        using FileStream stream = new(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        stream.SetLength(length);
    }
}
