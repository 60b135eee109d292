using System.IO.Compression;
using System.Text;
using NodeGroups.Storage;
using NodeGroups.Values;
using static NodeGroups.Tests.Storage.StoreRig;

namespace NodeGroups.Tests.Storage;

/// <summary>Files that a crash, a disk or an editor has changed.</summary>
internal sealed class FileDamageTests
{
    private static readonly string[] s_all = ["a@1", "b@2", "c@3"];

    [Test]
    public async Task File_that_is_cut_at_any_byte_should_keep_its_whole_lines_and_take_new_ones()
    {
        FaultyDisk whole = await CreateAsync();
        byte[] file = whole.Files["values-a"];
        for (int length = 0; length <= file.Length; length++)
        {
            StoreRig rig = new(whole.Clone());
            rig.Disk.Files["values-a"] = file[..length];
            await using (FolderStore store = await rig.OpenAsync())
            {
                Assert.That(await store.AppendAsync(GroupName.All, [Entry("d", 4)], 0));
            }

            // A line that lacks only its line feed counts.
            int entries = file.Take(length + 1).Count(static one => one == '\n') - 1;
            bool isCut = length > 0 && file[length - 1] != '\n' && file[length] != '\n';
            Assert.That(await rig.ReadAsync(), Is.EqualTo(string.Join(' ', s_all.Take(entries).Append("d@4"))));
            int[] events = length == 0 ? [1726] : isCut ? [1721] : [];
            Assert.That(rig.Events, Is.EqualTo(events), $"{length} bytes");
        }
    }

    [Test]
    [Category("Slow")]
    public async Task Flipped_bit_should_cost_only_its_lines_and_never_go_unnoticed()
    {
        FaultyDisk whole = await CreateAsync();
        byte[] file = whole.Files["values-a"];
        for (int bit = 0; bit < 8 * file.Length; bit++)
        {
            StoreRig rig = new(whole.Clone());
            byte[] damaged = rig.Disk.Files["values-a"];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            string[] found = (await rig.ReadAsync()).Split(' ');

            // A damaged line feed joins two lines.
            Assert.That(found, Is.SubsetOf(s_all).And.Length.AtLeast(file[bit / 8] == '\n' ? 1 : 2), $"bit {bit}");
            if (found.Length < s_all.Length)
            {
                Assert.That(rig.Events, Does.Contain(1722), $"bit {bit}");
                Assert.That(rig.Disk.Files["aside/1-values-a"].SequenceEqual(damaged));
            }

            StoreRig next = new(rig.Disk);
            Assert.That((await next.ReadAsync(), next.Events.Length), Is.EqualTo((string.Join(' ', found), 0)));
        }
    }

    [TestCase("\ufeff", "\n", "\n")]
    [TestCase("", "\r\n", "\r\n")]
    [TestCase("\ufeff", "\r\n", "")]
    [TestCase("\n", " \n\n", "\n ")]
    public async Task File_that_an_editor_has_saved_should_be_read(string start, string lineEnd, string end)
    {
        StoreRig rig = new(await CreateAsync());
        string[] lines = Encoding.UTF8.GetString(rig.Disk.Files["values-a"]).TrimEnd().Split('\n');
        rig.Disk.Files["values-a"] = Encoding.UTF8.GetBytes(start + string.Join(lineEnd, lines) + end);
        await using (FolderStore store = await rig.OpenAsync())
        {
            await store.AppendAsync(GroupName.All, [Entry("d", 4)], 0);
        }

        Assert.That((await rig.ReadAsync(), rig.Events.Length), Is.EqualTo(("a@1 b@2 c@3 d@4", 0)));
    }

    [TestCase("utf-16", "values-a", true)]
    [TestCase("utf-16BE", "values-a", true)]
    [TestCase("utf-32BE", "values-a", false)]
    [TestCase("carriage returns", "values-a", true)]
    [TestCase("gzip", "values-a", true)]
    [TestCase("gzip", "values-a.gz", false)]
    public async Task File_in_another_form_should_be_refused_unchanged(string form, string name, bool hasOther)
    {
        StoreRig rig = new(await CreateAsync());
        rig.Disk.Files.Remove("values-a", out byte[]? file);
        if (!hasOther)
        {
            rig.Disk.Files.Clear();
        }

        rig.Disk.Files[name] = form switch
        {
            "gzip" => Compress(file!),
            "carriage returns" => [.. file!.Select(static one => one == '\n' ? (byte)'\r' : one)],
            _ => Encoding.Convert(Encoding.UTF8, Encoding.GetEncoding(form), file!),
        };

        Assert.That(Assert.ThrowsAsync<DataFolderException>(() => rig.OpenAsync()), Has.Message.Contains(name));
        Assert.That((rig.Disk.Changes, rig.Disk.Files.Count), Is.EqualTo((0, hasOther ? 2 : 1)));
    }

    [TestCase(0, 40)]
    [TestCase('x', FileScan.LineBytes + 1)]
    public async Task End_that_no_write_has_left_should_count_as_damage(int filler, int count)
    {
        StoreRig rig = new(await CreateAsync());
        rig.Disk.Files["values-a"] = [.. rig.Disk.Files["values-a"][..^20], .. Enumerable.Repeat((byte)filler, count)];
        Assert.That(await rig.ReadAsync(), Is.EqualTo("a@1 b@2"));
        Assert.That(rig.Events, Is.EqualTo((int[])[1722, 1728]));
    }

    [Test]
    public async Task Missing_file_should_be_reported()
    {
        StoreRig rig = new(await CreateAsync());
        rig.Disk.Files.Remove("values-a");
        await rig.ReadAsync();
        Assert.That(rig.Events, Is.EqualTo((int[])[1726]));
    }

    [Test]
    public async Task Damaged_files_should_stay_until_they_are_copied()
    {
        StoreRig rig = new(await CreateAsync());
        rig.Disk.Files["values-a"][^9] ^= 1;
        byte[] damaged = rig.Disk.Values;
        rig.Disk.Fails = static change => change < 2;
        Assert.That(await rig.ReadAsync(), Is.EqualTo("a@1 b@2"));
        Assert.That(rig.Disk.Values, Is.EqualTo(damaged));
        Assert.That(rig.Disk.Files.Keys, Has.None.StartWith("aside"));
    }

    [Test]
    public async Task Aside_should_keep_the_latest_copies_and_the_files_of_people()
    {
        StoreRig rig = new(await CreateAsync());
        rig.Disk.Files["aside/1-notes"] = [];
        for (int i = 0; i < 11; i++)
        {
            rig.Disk.Files["values-a"] = [.. rig.Disk.Files["values-a"], .. "damage\n"u8];
            await rig.ReadAsync();
        }

        Assert.That(
            rig.Disk.ListFiles(Path.Combine(FaultyDisk.Folder, "aside")),
            Is.EquivalentTo(Enumerable.Range(7, 5).SelectMany(n => (string[])[$"{n}-values-a", $"{n}-values-b"])
                .Append("1-notes")));
    }

    private static Task<FaultyDisk> CreateAsync() =>
        CreateDiskAsync(Entry("a", 1, "\"ü\""), Entry("b", 2, value: null), Entry("c", 3, "{}"));

    private static byte[] Compress(byte[] file)
    {
        using MemoryStream packed = new();
        using (GZipStream stream = new(packed, CompressionMode.Compress))
        {
            stream.Write(file);
        }

        return packed.ToArray();
    }
}
