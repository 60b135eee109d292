using NodeGroups.Processes;

namespace NodeGroups.Tests.Hosting;

internal sealed class InputBufferTests
{
    [Test]
    public async Task BytesBeyondTheLimitArriveInOrderBeforeTheEnd()
    {
        byte[] sent = new byte[3 * InputBuffer.Limit];
        new Random(1).NextBytes(sent);
        using InputBuffer input = new();
        Task writing = Task.Factory.StartNew(
            () =>
            {
                foreach (byte[] chunk in sent.Chunk(4096))
                {
                    input.Add(chunk);
                }

                input.End();
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        using MemoryStream received = new();
        byte[] buffer = new byte[1000];
        while (await input.ReadAsync(buffer) is > 0 and int count)
        {
            await received.WriteAsync(buffer.AsMemory(0, count));
        }

        await writing;
        Assert.That(received.ToArray(), Is.EqualTo(sent));
    }

    [Test]
    public async Task ACancelledReadLosesNothing()
    {
        using InputBuffer input = new();
        using CancellationTokenSource cancel = new();
        byte[] buffer = new byte[8];
        Task cancelled = input.ReadAsync(buffer, cancel.Token).AsTask();
        await cancel.CancelAsync();
        await cancelled.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.That(cancelled.IsCanceled, Is.True);

        ValueTask<int> next = input.ReadAsync(buffer);
        input.Add("ab"u8);
        Assert.That(await next, Is.EqualTo(2));
    }

    [Test]
    public async Task TheEndWakesAWaitingReader()
    {
        using InputBuffer input = new();
        ValueTask<int> read = input.ReadAsync(new byte[8]);
        input.End();
        Assert.That(await read, Is.Zero);
    }
}
