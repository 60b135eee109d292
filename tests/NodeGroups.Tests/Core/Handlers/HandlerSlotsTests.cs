using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class HandlerSlotsTests
{
    private const int Limit = 16;
    private const int Few = Limit / 8;

    private readonly HandlerSlots _places = new(Limit, queueLimit: 50);
    private readonly List<Invocation> _running = [];
    private readonly List<Invocation> _waiting = [];
    private readonly List<Invocation> _calling = [];
    private DeterministicRandom _random = new(0);

    [Test]
    public void Places_should_be_as_many_as_before_whatever_handlers_did([Range(1, 20)] int seed)
    {
        _random = new DeterministicRandom((ulong)seed);
        Handler[] handlers = [.. Enumerable.Range(0, 4).Select(_ => NewHandler())];
        for (int i = 0; i < 3_000; i++)
        {
            Step(handlers);
            TakeAll();
            Assert.That(_places.Waiting, Is.EqualTo(_waiting.Count));
        }

        while (_running.Count > 0)
        {
            End(_running[0]);
            TakeAll();
        }

        Assert.That(_waiting, Is.Empty);
        _calling.ForEach(_places.OnCallEnded);
        Assert.That(CountPlaces(NewHandler()), Is.EqualTo(Limit));
        Assert.That(CountPlaces(NewHandler()), Is.EqualTo(Few), "of those for handlers that have few");
        Assert.That(CountPlaces(NewHandler()), Is.Zero);
        Assert.That(CountPlaces(NewHandler(), isNested: true), Is.EqualTo(Few));
    }

    private static Handler NewHandler() =>
        new Handler<int, int>(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));

    private static Invocation NewInvocation(Handler handler, bool isNested) =>
        new Invocation(null!).Prepare(handler, default, 0, default, isNested ? "01" : string.Empty);

    private int Next(int limit) => (int)(_random.NextUInt64() % (ulong)limit);

    private void Step(Handler[] handlers)
    {
        int choice = Next(10);
        if (choice < 4)
        {
            Arrive(NewInvocation(handlers[Next(handlers.Length)], isNested: Next(3) == 0));
        }
        else if (choice < 6 && _running.Count > 0)
        {
            End(_running[Next(_running.Count)]);
        }
        else if (choice < 8 && _running.Count > 0)
        {
            Invocation caller = _running[Next(_running.Count)];
            _places.OnCallStarted(caller);
            _calling.Add(caller);
        }
        else if (choice == 8 && _calling.Count > 0)
        {
            int ended = Next(_calling.Count);
            _places.OnCallEnded(_calling[ended]);
            _calling.RemoveAt(ended);
        }
        else if (_waiting.Count > 0)
        {
            Invocation cancelled = _waiting[Next(_waiting.Count)];
            Assert.That(_places.Remove(cancelled), Is.True);
            _waiting.Remove(cancelled);
        }
    }

    private void Arrive(Invocation invocation)
    {
        if (_places.TryAdd(invocation, out bool runs))
        {
            (runs ? _running : _waiting).Add(invocation);
        }
    }

    private void End(Invocation invocation)
    {
        _places.End(invocation);
        _running.Remove(invocation);
    }

    private void TakeAll()
    {
        while (_places.TakeNext() is { } next)
        {
            Invocation first = _waiting.Find(other => other.Queue == next.Queue)!;
            Assert.That(next, Is.SameAs(first), "the invocations of one handler keep their order");
            _waiting.Remove(next);
            _running.Add(next);
        }
    }

    /// <summary>Has a handler run until one of its invocations would wait.</summary>
    private int CountPlaces(Handler handler, bool isNested = false)
    {
        int places = 0;
        while (_places.TryAdd(NewInvocation(handler, isNested), out bool runs) && runs)
        {
            places++;
        }

        return places;
    }
}
