using System.Runtime.Versioning;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Replacing keys and certificates while frames flow.</summary>
internal sealed class KeyRotationTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private string _folder = string.Empty;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("nodegroups-").FullName;

    [TearDown]
    public void DeleteFolder() => Directory.Delete(_folder, recursive: true);

    [Test]
    public async Task Key_should_be_replaced_in_three_steps_without_losing_a_frame()
    {
        string old = ClusterSecurity.CreateKey();
        string next = ClusterSecurity.CreateKey();
        string[] files = [Path.Combine(_folder, "one"), Path.Combine(_folder, "other")];
        Write(files[0], old);
        Write(files[1], old);
        FakeTimeProvider time = new(DateTimeOffset.UtcNow);
        await using TestNode one = await OpenAsync(1, files[0], time);
        await using TestNode other = await OpenAsync(2, files[1], time);
        uint frames = 0;
        foreach (string content in (string[])[$"{old}\r\n{next}\r\n", $"# new\n{next}\n{old}", next])
        {
            Write(files[0], content);
            frames = await ExchangeAsync(one, other, time, frames);
            Write(files[1], content);
            frames = await ExchangeAsync(one, other, time, frames);
        }

        using KeyAuthority authority = new(ClusterKey.ParseAll(next)[0], "test");
        Assert.That(((IInspectableTransport)one.Transport).KeyIdOf(other.Id), Is.EqualTo(authority.KeyId));
        Assert.That(((IInspectableTransport)other.Transport).KeyIdOf(one.Id), Is.EqualTo(authority.KeyId));
    }

    [Test]
    public async Task File_that_is_half_written_should_change_nothing()
    {
        string file = Path.Combine(_folder, "key");
        string key = ClusterSecurity.CreateKey();
        Write(file, key);
        FakeTimeProvider time = new(DateTimeOffset.UtcNow);
        using FakeLoggers logs = new();
        await using TestNode one = await OpenAsync(1, file, time, logs);
        await using TestNode other = await OpenAsync(2, file, time);

        Write(file, key[..20]);
        uint frames = await ExchangeAsync(one, other, time, 0);

        Assert.That(logs.Warnings, Has.Some.Contains("will keep using the previous ones"));
        Assert.That(Repairs(), Is.Empty);

        // The same content as before, then another.
        foreach (string content in (string[])[key, $"{key}\n{ClusterSecurity.CreateKey()}"])
        {
            logs.Lines.Clear();
            Write(file, key[..20]);
            frames = await ExchangeAsync(one, other, time, frames);
            Write(file, content);
            frames = await ExchangeAsync(one, other, time, frames);
            Assert.That(Repairs().Single(), Does.Contain($"{file} is valid again. Peers must present key ID "));
        }

        IEnumerable<string> Repairs() =>
            logs.Lines.GetSnapshot().Where(static line => line.Id.Id == 1427).Select(static line => line.Message);
    }

    [Test]
    public async Task File_without_any_key_in_use_should_not_cut_the_node_out()
    {
        string file = Path.Combine(_folder, "key");
        string other = Path.Combine(_folder, "other");
        Write(file, ClusterSecurity.CreateKey());
        File.Copy(file, other);
        FakeTimeProvider time = new(DateTimeOffset.UtcNow);
        using FakeLoggers logs = new();
        await using TestNode one = await OpenAsync(1, file, time, logs);
        await using TestNode peer = await OpenAsync(2, other, time);

        Write(file, ClusterSecurity.CreateKey());
        await ExchangeAsync(one, peer, time, 0);

        Assert.That(logs.Warnings, Has.Some.Contains($"the key file {file} contains none of the keys in use"));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [UnsupportedOSPlatform("windows")]
    public async Task File_that_every_user_can_read_should_be_reported_once()
    {
        string file = Path.Combine(_folder, "key");
        string key = ClusterSecurity.CreateKey();
        Write(file, key);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead);
        FakeTimeProvider time = new(DateTimeOffset.UtcNow);
        using FakeLoggers logs = new();
        await using TestNode one = await OpenAsync(1, file, time, logs);
        await using TestNode other = await OpenAsync(2, file, time);

        await File.WriteAllTextAsync(file, $"{key}\n{ClusterSecurity.CreateKey()}");
        await ExchangeAsync(one, other, time, 0);

        Assert.That(logs.Lines.GetSnapshot().Count(static line => line.Id.Id == 1422), Is.EqualTo(2), "keys read");
        Assert.That(logs.Lines.GetSnapshot().Count(static line => line.Id.Id == 1424), Is.EqualTo(1));
    }

    /// <summary>A node issues its own certificate for a week; connections made with one that ended are
    /// renewed.</summary>
    [Test]
    public async Task Connection_should_outlive_its_certificate()
    {
        FakeTimeProvider time = new(DateTimeOffset.UtcNow);
        string file = Path.Combine(_folder, "key");
        Write(file, ClusterSecurity.CreateKey());
        AdjustableTimeProvider calendar = new(time);
        await using TestNode one = await OpenAsync(1, file, calendar);
        await using TestNode other = await OpenAsync(2, file, calendar);
        uint frames = await ExchangeAsync(one, other, time, 0);

        // Only the date jumps: eight days of timers would end the connection faster than its sockets can close.
        calendar.Ahead = TimeSpan.FromDays(8);
        await ExchangeAsync(one, other, time, frames);

        Assert.That(
            ((TcpTransport)one.Transport).Counters.ConnectionsDialled
            + ((TcpTransport)other.Transport).Counters.ConnectionsDialled,
            Is.GreaterThan(1));
    }

    /// <summary>A certificate that was made while the clock was ahead would be refused until then.</summary>
    [Test]
    public async Task Node_should_renew_its_certificate_when_its_clock_is_set_back()
    {
        AdjustableTimeProvider wrong = new() { Ahead = TimeSpan.FromDays(3) };
        string file = Path.Combine(_folder, "key");
        Write(file, ClusterSecurity.CreateKey());
        await using TestNode one = await OpenAsync(1, file, wrong);
        await using TestNode other = await OpenAsync(2, file, TimeProvider.System);

        wrong.Ahead = TimeSpan.Zero;
        await one.SendAsync(other, TestNode.Frame(1));

        Assert.That(TestNode.Number(await other.NextFrameAsync()), Is.EqualTo(1));
    }

    private static void Write(string file, string content)
    {
        File.WriteAllText(file, content);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    /// <summary>Sends a frame each second, for longer than a node takes to look at its files and to end
    /// connections.</summary>
    private static async Task<uint> ExchangeAsync(TestNode one, TestNode other, FakeTimeProvider time, uint sent)
    {
        for (int i = 0; i < 40; i++)
        {
            time.Advance(Second);
            sent++;
            await one.SendAsync(other, TestNode.Frame(sent));
            Assert.That(TestNode.Number(await other.NextFrameAsync()), Is.EqualTo(sent));
            await other.SendAsync(one, TestNode.Frame(sent));
            Assert.That(TestNode.Number(await one.NextFrameAsync()), Is.EqualTo(sent));
        }

        return sent;
    }

    private static Task<TestNode> OpenAsync(ulong id, string file, TimeProvider time, FakeLoggers? logs = null) =>
        TestNode.OpenAsync(
            TcpTransportFactory.Instance, id, time: time, logs: logs, security: ClusterSecurity.FromKeyFile(file));
}
