using Microsoft.Extensions.Time.Testing;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PoolWatchTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    private readonly FakeTimeProvider _time = new();
    private readonly List<Thread> _threads = [];
    private bool _isRefused;

    [Test]
    public async Task PoolWatch_should_end_its_thread_when_no_handler_has_run_for_long()
    {
        PoolWatch watch = new(Start, _time, idleMilliseconds: 1);
        watch.Add(new User());
        await EndAsync(_threads.Single());

        watch.Add(new User());
        Assert.That(_threads, Has.Count.EqualTo(2), "and have a new one with the next handler");
        await EndAsync(_threads[1]);
    }

    [Test]
    public async Task PoolWatch_should_do_without_a_thread_that_the_system_refuses_and_try_again()
    {
        PoolWatch watch = new(Start, _time, idleMilliseconds: 1);
        _isRefused = true;
        User user = new() { Handlers = 1 };
        watch.Add(user);
        watch.Add(new User());
        Assert.That(_threads, Has.Count.EqualTo(1), "not at once");
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(_threads, Has.Count.EqualTo(2));

        _isRefused = false;
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(_threads, Has.Count.EqualTo(3));
        user.Handlers = 0;
        await EndAsync(_threads[2]);
    }

    private static async Task EndAsync(Thread thread) =>
        Assert.That(await Task.Run(() => thread.Join(s_limit)), Is.True);

    private void Start(Thread thread)
    {
        _threads.Add(thread);
        if (_isRefused)
        {
            throw new InsufficientMemoryException("The system has no more threads.");
        }

        thread.UnsafeStart();
    }

    [Test]
    public void User_should_be_forgotten_only_while_it_is_idle_and_be_watched_again_with_its_next_handler()
    {
        PoolWatch watch = new(static _ => { }, TimeProvider.System, idleMilliseconds: 1);
        User user = new() { Handlers = 1 };
        List<bool> watched = [];

        foreach (int handlers in (int[])[1, 0, 1])
        {
            watch.Add(user);
            user.Handlers = handlers;
            watch.ForgetIdle();
            watched.Add(user.IsWatched);
        }

        Assert.That(watched, Is.EqualTo([true, false, true]));
    }

    private sealed class User : PoolUser
    {
        private volatile int _handlers;

        public int Handlers
        {
            get => _handlers;
            set => _handlers = value;
        }

        public override int Running => _handlers;

        public override bool HoldsThreads => false;

        public override int CountHeldThreads() => 0;
    }
}
