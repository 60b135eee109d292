using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class SendWaitersTests
{
    [Test]
    public async Task Cancelled_senders_should_not_accumulate_behind_one_that_still_waits()
    {
        SendWaiters waiters = new();
        SendWaiter first = new([1]);
        waiters.Add(first);
        using CancellationTokenSource cancel = new();
        await cancel.CancelAsync();
        for (int i = 0; i < 10_000; i++)
        {
            SendWaiter waiter = new([2]);
            waiters.Add(waiter);
            Assert.That(waiter.WaitAsync(cancel.Token).IsCompletedSuccessfully, Is.False);
        }

        SendWaiter last = new([3]);
        waiters.Add(last);
        Assert.That(waiters.Count, Is.LessThan(100));

        SendLane lane = new(limit: 100);
        waiters.Admit(lane);
        Assert.That(first.Task.IsCompletedSuccessfully && last.Task.IsCompletedSuccessfully, Is.True);
        Assert.That(lane.TryTake(out SendChunk chunk), Is.True);
        Assert.That(chunk.Memory.ToArray(), Is.EqualTo(new byte[] { 1, 3 }), "in their order");
        chunk.Return();
    }
}
