using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class HostResolverTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private static readonly IPAddress[] s_found = [IPAddress.Parse("192.0.2.1")];

    [TestCase("::ffff:127.0.0.1", "127.0.0.1")]
    [TestCase("127.0.0.1", "127.0.0.1")]
    [TestCase("::1", "::1")]
    public async Task Ip_address_should_be_taken_as_it_is(string host, string expected)
    {
        HostResolver resolver = new(_ => throw new AssertionException("it is no name"), TimeProvider.System);
        Assert.That(await resolver.FindAsync(host, Patience, default), Is.EqualTo(new[] { IPAddress.Parse(expected) }));
    }

    [Test]
    public async Task Callers_that_resolve_the_same_name_should_share_one_look_up()
    {
        using ManualResetEventSlim answer = new();
        int lookUps = 0;
        HostResolver resolver = new(
            _ =>
            {
                Interlocked.Increment(ref lookUps);
                answer.Wait();
                return s_found;
            },
            TimeProvider.System);
        Task<IPAddress[]>[] all = [.. Enumerable.Range(0, 20).Select(_ => FindAsync(resolver, "name"))];
        answer.Set();
        foreach (Task<IPAddress[]> one in all)
        {
            Assert.That(await one, Is.EqualTo(s_found));
        }

        Assert.That(lookUps, Is.EqualTo(1));
        await FindAsync(resolver, "name");
        Assert.That(lookUps, Is.EqualTo(2), "a name may lead elsewhere by now");
    }

    [Test]
    public async Task Look_ups_should_not_be_more_than_the_limit_at_a_time()
    {
        using SemaphoreSlim begun = new(0);
        using ManualResetEventSlim answer = new();
        ConcurrentQueue<string> names = [];
        HostResolver resolver = new(
            name =>
            {
                names.Enqueue(name);
                begun.Release();
                answer.Wait();
                return s_found;
            },
            TimeProvider.System);
        Task<IPAddress[]>[] all = [.. Enumerable.Range(0, 10).Select(i => FindAsync(resolver, $"name{i}"))];
        for (int i = 0; i < HostResolver.LookUpLimit; i++)
        {
            await begun.WaitAsync();
        }

        Assert.That(names, Has.Count.EqualTo(HostResolver.LookUpLimit));
        answer.Set();
        await Task.WhenAll(all);
        Assert.That(names, Has.Count.EqualTo(10));
    }

    [Test]
    public async Task Last_good_answer_should_count_when_the_look_up_fails()
    {
        SocketError? error = null;
        HostResolver resolver = new(
            _ => error is { } e ? throw new SocketException((int)e) : s_found, TimeProvider.System);
        await FindAsync(resolver, "name");
        error = SocketError.TryAgain;
        Assert.That(await FindAsync(resolver, "name"), Is.EqualTo(s_found));
        Assert.That(async () => await FindAsync(resolver, "other"), Throws.InstanceOf<SocketException>());

        error = SocketError.HostNotFound;
        Assert.That(
            async () => await FindAsync(resolver, "name"),
            Throws.InstanceOf<SocketException>(), "that is an answer: there is no such host any more");
        error = SocketError.TryAgain;
        Assert.That(async () => await FindAsync(resolver, "name"), Throws.InstanceOf<SocketException>());
    }

    [Test]
    public async Task Last_good_answer_should_count_when_the_look_up_hangs()
    {
        FakeTimeProvider time = new();
        using ManualResetEventSlim answer = new(initialState: true);
        HostResolver resolver = new(
            _ =>
            {
                answer.Wait();
                return s_found;
            },
            time);
        await FindAsync(resolver, "name");
        answer.Reset();
        Task<IPAddress[]> unknown = FindAsync(resolver, "other");
        Task<IPAddress[]> known = FindAsync(resolver, "name");
        Assert.That(known.IsCompleted, Is.False);
        time.Advance(Patience);
        Assert.That(await known, Is.EqualTo(s_found));
        Assert.That(async () => await unknown, Throws.InstanceOf<TimeoutException>());
        Assert.That(await FindAsync(resolver, "name"), Is.EqualTo(s_found), "nobody waits for it twice");
        answer.Set();
    }

    private static Task<IPAddress[]> FindAsync(HostResolver resolver, string name) =>
        resolver.FindAsync(name, Patience, default).AsTask();
}
