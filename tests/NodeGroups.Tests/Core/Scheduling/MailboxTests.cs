using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

[NonParallelizable]
internal sealed class MailboxTests
{
    [Test]
    public async Task Mailbox_should_lose_nothing_and_have_one_reader()
    {
        const int Posters = 8;
        const int Each = 20_000;
        int readers = 0;
        bool overlapped = false;
        int[] last = new int[Posters];
        bool ordered = true;
        int total = 0;
        TaskCompletionSource done = new();
        Mailbox<(int Poster, int Number)> mailbox = new(1024, (items, start, count) =>
        {
            overlapped |= Interlocked.Increment(ref readers) != 1;
            for (int i = start; i < start + count; i++)
            {
                ordered &= items[i].Number == last[items[i].Poster] + 1;
                last[items[i].Poster] = items[i].Number;
            }

            total += count;
            Interlocked.Decrement(ref readers);
            if (total == Posters * Each)
            {
                done.SetResult();
            }
        }, Fail);
        await Task.WhenAll(Enumerable.Range(0, Posters).Select(poster => Task.Run(async () =>
        {
            for (int number = 1; number <= Each; number++)
            {
                await mailbox.PostAsync((poster, number), CancellationToken.None);
            }
        })));
        await done.Task.WaitAsync(TimeSpan.FromSeconds(30));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(overlapped, Is.False);
            Assert.That(ordered, Is.True);
        }
    }

    [Test]
    public void Mailbox_should_refuse_beyond_its_limit_but_take_what_must_not_be_lost()
    {
        List<int> seen = [];
        bool[] taken = new bool[3];
        Mailbox<int>? mailbox = null;
        mailbox = new Mailbox<int>(2, (items, start, count) =>
        {
            if (seen.Count == 0)
            {
                taken = [mailbox!.TryPost(1), mailbox.TryPost(2), mailbox.TryPost(3)];
                mailbox.Post(4);
            }

            seen.AddRange(items.AsSpan(start, count));
        }, Fail);
        mailbox.Post(0);
        Assert.That(taken, Is.EqualTo(new[] { true, true, false }));
        Assert.That(seen, Is.EqualTo(new[] { 0, 1, 2, 4 }));
    }

    [Test]
    public void Mailbox_should_read_what_is_held_in_one_turn_and_in_order_at_the_flush()
    {
        List<int> seen = [];
        int turns = 0;
        Mailbox<int> mailbox = new(16, (items, start, count) =>
        {
            turns++;
            seen.AddRange(items.AsSpan(start, count));
        }, Fail);
        mailbox.Post(1, ReadScheduling.AtFlush);
        mailbox.Post(2, ReadScheduling.AtFlush);
        int before = turns;
        mailbox.Flush();
        mailbox.Flush();
        using (Assert.EnterMultipleScope())
        {
            Assert.That(before, Is.Zero);
            Assert.That(turns, Is.EqualTo(1));
            Assert.That(seen, Is.EqualTo([1, 2]));
        }
    }

    [Test]
    public async Task Mailbox_should_continue_when_unflushed_items_fill_it()
    {
        TaskCompletionSource done = new();
        Mailbox<int> mailbox = new(2, (items, start, count) =>
        {
            if (items.AsSpan(start, count).Contains(9))
            {
                done.SetResult();
            }
        }, Fail);
        for (int item = 0; item < 10; item++)
        {
            await mailbox.PostAsync(item, CancellationToken.None, ReadScheduling.AtFlush)
                .AsTask().WaitAsync(TimeSpan.FromSeconds(30));
        }

        mailbox.Flush();
        await done.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Test]
    public async Task Mailbox_should_leave_the_reading_to_the_thread_pool_on_request()
    {
        TaskCompletionSource<int> reader = new();
        Mailbox<int> mailbox = new(2, (_, _, _) => reader.SetResult(Environment.CurrentManagedThreadId), Fail);
        int poster = 0;
        Thread thread = new(() =>
        {
            poster = Environment.CurrentManagedThreadId;
            mailbox.Post(1, ReadScheduling.Soon);
        });
        thread.Start();
        thread.Join();
        Assert.That(await reader.Task.WaitAsync(TimeSpan.FromSeconds(30)), Is.Not.EqualTo(poster));
    }

    [Test]
    public async Task Mailbox_should_take_many_items_at_once_in_order_within_its_limit()
    {
        const int Limit = 100;
        List<int> read = [];
        Mailbox<int> mailbox = new(Limit, (items, start, count) => read.AddRange(items[start..(start + count)]), Fail);

        await mailbox.PostAllAsync([.. Enumerable.Range(0, 70)], CancellationToken.None);
        Assert.That(mailbox.Count, Is.EqualTo(70), "they wait for the flush");
        await mailbox.PostAllAsync([.. Enumerable.Range(70, 250)], CancellationToken.None);
        Assert.That(mailbox.Count, Is.LessThanOrEqualTo(Limit));
        mailbox.Flush();

        Assert.That(read, Is.EqualTo(Enumerable.Range(0, 320)));
    }

    [Test]
    public async Task Mailbox_should_serve_posters_that_wait_when_the_thread_pool_has_no_thread_for_it()
    {
        Mailbox<TaskCompletionSource?> mailbox = new(1024, Read, Fail, static _ => { });
        mailbox.Post(null, ReadScheduling.Soon);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() =>
        {
            for (int i = 0; i < 1000; i++)
            {
                mailbox.Post(null, ReadScheduling.Soon);
            }

            TaskCompletionSource done = new();
            mailbox.PostAndWait(done, done.Task);
        }))).WaitAsync(TimeSpan.FromSeconds(30));

        static void Read(TaskCompletionSource?[] items, int start, int count)
        {
            foreach (TaskCompletionSource? item in items.AsSpan(start, count))
            {
                item?.SetResult();
            }
        }
    }

    [Test]
    public async Task Mailbox_should_continue_and_record_it_when_a_poster_holds_a_lock_that_the_reader_takes()
    {
        LoopLock held = new();
        TaskCompletionSource<int> read = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Mailbox<int> mailbox = new(2, (items, start, _) =>
        {
            using (held.EnterScope())
            {
                read.TrySetResult(items[start]);
            }
        }, Fail);
        bool wasReadByPoster = Post();
        Assert.That(await read.Task.WaitAsync(TimeSpan.FromSeconds(30)), Is.EqualTo(1));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(wasReadByPoster, Is.False);
            Assert.That(LoopLockRuleAttribute.TakeViolation(), Does.Contain(nameof(MailboxTests)));
        }

        mailbox.Post(2);
        Assert.That(LoopLockRuleAttribute.TakeViolation(), Is.Null);

        bool Post()
        {
            using (held.EnterScope())
            {
                mailbox.Post(1);
                return read.Task.IsCompleted;
            }
        }
    }

    [Test]
    public void Mailbox_should_report_a_reader_that_throws_and_read_on()
    {
        List<int> seen = [];
        List<Exception> failures = [];
        Mailbox<int> mailbox = new(2, Read, failures.Add);

        mailbox.Post(1);
        mailbox.Post(2);

        Assert.That(seen, Is.EqualTo([2]));
        Assert.That(failures, Has.Count.EqualTo(1));

        void Read(int[] items, int start, int count) =>
            seen.Add(items[start] == 1 ? throw NoMemory.Create() : items[start]);
    }

    [Test]
    public void Mailbox_should_read_everything_although_the_thread_pool_takes_no_work()
    {
        const int Items = 3 * Mailbox<int>.Budget;
        int read = 0;
        Mailbox<int> mailbox =
            new(Items, (_, _, count) => read += count, static _ => { }, _ => throw NoMemory.Create());
        for (int i = 1; i < Items; i++)
        {
            mailbox.Post(i, ReadScheduling.Soon);
        }

        mailbox.Post(Items);

        Assert.That(read, Is.EqualTo(Items));
    }

    private static void Fail(Exception exception) => Assert.Fail(exception.ToString());
}
