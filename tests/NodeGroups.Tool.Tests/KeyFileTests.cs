namespace NodeGroups.Tool.Tests;

/// <summary>The permissions of the file into which a shell redirects a new key.</summary>
[Platform("Linux")]
[Category("Slow")]
public sealed class KeyFileTests
{
    [TestCase("umask 022; run key new >out")]
    [TestCase("umask 022; run key new --json >out")]
    [TestCase("umask 022; run key new >>out")]
    [TestCase("umask 000; run key new >out")]
    [TestCase("umask 002; run key new >out")]
    [TestCase("umask 007; run key new >out")]
    [TestCase("umask 027; run key new >out")]
    [TestCase("umask 077; run key new >out")]
    [TestCase("umask 002; echo old >out; chmod 644 out; run key new >out")]
    [TestCase("umask 022; : >file; ln -s file out; run key new >out")]
    public async Task New_key_file_should_be_readable_only_by_its_owner(string script)
    {
        RedirectedOutput output = await RunAsync(script);

        Assert.That(output.Mode, Is.EqualTo("600"));
        Assert.That(output.Text, Does.Contain("ngkey1_"));
    }

    /// <summary>The descriptor is read-only, so the command never gets past writing the key.</summary>
    [Test]
    public async Task File_should_be_restricted_before_the_key_is_written() => Assert.That(
        await RunAsync("umask 022; : >out; run key new 1<out || test $? = 5"),
        Is.EqualTo(new RedirectedOutput("600", "")));

    [TestCase("umask 022; : >out; chmod 640 out; run key new >out", "640")]
    [TestCase("umask 002; echo old >out; chmod 640 out; run key new >out", "640")]
    [TestCase("umask 027; : >out; chmod 660 out; run key new >out", "660")]
    [TestCase("umask 027; : >out; chgrp 54321 out || skip; run key new >out", "640")]
    public async Task Access_that_the_user_gave_to_a_group_should_stay(string script, string mode)
    {
        RedirectedOutput output = await RunAsync(script);

        Assert.That(output.Mode, Is.EqualTo(mode));
        Assert.That(output.Text, Does.StartWith("ngkey1_"));
    }

    /// <summary>Running nodes of another user must still be able to read the file during a key rotation.</summary>
    [TestCase("022", "600")]
    [TestCase("022", "644")]
    [TestCase("027", "640")]
    public async Task Appended_key_should_not_change_the_permissions(string umask, string mode)
    {
        RedirectedOutput output =
            await RunAsync($"umask {umask}; run key new >out; chmod {mode} out; run key new >>out");

        Assert.That(output.Mode, Is.EqualTo(mode));
        Assert.That(output.Text.TrimEnd().Split('\n'), Has.Length.EqualTo(2).And.All.StartsWith("ngkey1_"));
    }

    [TestCase("mkfifo -m 666 out; cat out >copy & run key new >out; wait; grep -q ngkey1_ copy", "666")]
    [TestCase("mknod -m 666 out c 1 3 && true >out || skip; run key new >out", "666")]
    [TestCase("umask 022; run key new | cat >out", "644")]
    [TestCase("umask 022; run key new >key; run key show key >out", "644")]
    [TestCase("umask 022; run key new --help >out", "644")]
    public async Task Pipes_devices_and_other_output_should_keep_their_permissions(string script, string mode) =>
        Assert.That((await RunAsync(script)).Mode, Is.EqualTo(mode));

    private static Task<RedirectedOutput> RunAsync(string script) =>
        RedirectedOutput.OfAsync(script, typeof(ToolProgram).Assembly.Location);
}
