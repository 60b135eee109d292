using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>On Windows, the output of a process is a synchronous file stream.</summary>
internal sealed class SynchronousPipeTests
{
    [Test]
    public async Task Reader_should_block_no_thread_of_the_pool()
    {
        using TemporaryFolder folder = new();
        await using WatchedStream stream = new(folder.Write("output", "line\n", executable: false));

        Assert.That(await new LineReader(stream, 100).ReadAsync(CancellationToken.None), Is.EqualTo("line"));
        Assert.That(stream.WasReadInPool, Is.False);
    }

    private sealed class WatchedStream(string path) : FileStream(path, FileMode.Open)
    {
        public bool? WasReadInPool { get; private set; }

        public override int Read(byte[] buffer, int offset, int count)
        {
            WasReadInPool = Thread.CurrentThread.IsThreadPoolThread;
            return base.Read(buffer, offset, count);
        }
    }
}
