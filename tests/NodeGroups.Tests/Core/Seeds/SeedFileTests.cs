using System.Text;
using NodeGroups.Tests.Processes;

namespace NodeGroups.Tests;

/// <summary>Files with the addresses of seed nodes.</summary>
internal sealed class SeedFileTests
{
    private static readonly NodeAddress[] s_both = [new("10.0.0.5", 7400), new("::1", 7400)];

    private static readonly Encoding[] s_encodings =
        [new UTF8Encoding(true), new UTF8Encoding(false), Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32];

    [Test]
    public async Task File_of_any_usual_editor_should_be_read([ValueSource(nameof(s_encodings))] Encoding encoding)
    {
        using TemporaryFolder folder = new();
        string path = folder.Path("seeds");
        File.WriteAllText(path, "# ours\r\n10.0.0.5:7400\r\n\r\n  [::1]:7400  # the other\r\n", encoding);
        Assert.That(await SeedSource.File(path).FindAsync(default), Is.EqualTo(s_both));
    }

    [Test]
    public async Task File_should_be_read_again_each_time()
    {
        using TemporaryFolder folder = new();
        ISeedSource source = SeedSource.File(folder.Path("seeds"));
        Assert.That(async () => await source.FindAsync(default), Throws.InstanceOf<FileNotFoundException>());
        folder.Write("seeds", "", executable: false);
        Assert.That(await source.FindAsync(default), Is.Empty);
        folder.Write("seeds", "10.0.0.5:7400\n[::1]:7400", executable: false);
        Assert.That(await source.FindAsync(default), Is.EqualTo(s_both));
    }

    [Test]
    public void Line_that_is_no_address_should_be_named()
    {
        using TemporaryFolder folder = new();
        string path = folder.Write("seeds", "10.0.0.5:7400\n10.0.0.6\n", executable: false);
        Assert.That(
            async () => await SeedSource.File(path).FindAsync(default),
            Throws.TypeOf<InvalidDataException>()
                .With.Message.EqualTo($"{path}, line 2: '10.0.0.6' is not a valid address. Use host:port, for example "
                    + "10.0.0.5:7400."));
    }

    [Test]
    public void Bytes_that_are_no_text_should_be_named()
    {
        using TemporaryFolder folder = new();
        string path = folder.Path("seeds");
        File.WriteAllBytes(path, [.. "# M"u8, 0xFC, .. "ller\n"u8]);
        Assert.That(
            async () => await SeedSource.File(path).FindAsync(default),
            Throws.TypeOf<InvalidDataException>()
                .With.Message.EqualTo($"{path} is not valid UTF-8. Save the file as UTF-8."));
    }

    [TestCase("")]
    [TestCase(" ")]
    public void File_without_a_name_should_be_refused(string path) =>
        Assert.That(() => SeedSource.File(path), Throws.ArgumentException);
}
