using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.Caching;
using NodeGroups.Protocol;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Three machines, the messages between them, and one key. It offers only events that keep the manual's conditions: no
/// link is cut, and one instance that has had its first copy never fails.</summary>
internal sealed class ModelCluster
{
    private const string Key = "key";
    private const int TicksInWait = 9;

    /// <summary>A call has to return within a search, a silence, and one more for a peer that is awaited again.</summary>
    private const int TicksForCall = 64;

    private static readonly DistributedCacheEntryOptions s_sliding = new() { SlidingExpiration = TimeSpan.FromHours(1) };
    private static readonly EventKind[] s_faults = [EventKind.Pause, EventKind.Starve, EventKind.Kill, EventKind.Stop];

    private readonly bool _mayEvict;
    private readonly HashSet<string> _keys = [Key];
    private TimeSpan _dateOffset = TimeSpan.FromDays(1);

    /// <param name="lastLimit">A limit for the last instance that makes it evict; null for none.</param>
    /// <param name="pageBytes">The size of a page.</param>
    public ModelCluster(long? lastLimit, int pageBytes)
    {
        const long Ample = 1 << 20;
        _mayEvict = lastLimit is not null;
        Instances = [new(this, 0, Ample, pageBytes), new(this, 1, Ample, pageBytes), new(this, 2, lastLimit ?? Ample, pageBytes)];
        Links = [.. Instances.SelectMany(asker => Instances.Where(other => other != asker).Select(other => new ModelLink(asker, other)))];
        UpdateView();
    }

    public ModelInstance[] Instances { get; }

    public ModelLink[] Links { get; }

    public ModelHistory History { get; } = new();

    public GroupView View { get; private set; } = null!;

    public TimeSpan Now { get; private set; }

    public long Date => (Now + _dateOffset).Ticks;

    /// <summary>Gets the first broken promise; null if there is none.</summary>
    public string? Violation { get; private set; }

    public void UpdateView() => View = new GroupView(
        GroupName.All,
        version: 1,
        [.. Instances.Where(static one => one is { HasJoined: true, Ending: null })
            .Select(static one => new Member(one.Self.Id, "web", one.Self.Address, MemberStatus.Alive, 1, []))]);

    /// <summary>Starts some instances. The first ones also wait until they serve.</summary>
    public void Start(ModelInstance[] starting)
    {
        bool areFirst = View.Members.Count == 0;
        foreach (ModelInstance instance in starting)
        {
            instance.Join();
            UpdateView();
            instance.Tick();
            if (areFirst)
            {
                Run(ticks: 0);
            }
        }
    }

    public List<ModelEvent> ListPossibleEvents()
    {
        List<ModelEvent> events = [new(EventKind.Tick), new(EventKind.Wait)];
        foreach (ModelLink link in Links)
        {
            AddIf(link.CanReceivePull, new(EventKind.ReceivePull, link.Answerer.Number, link.Asker.Number));
            AddIf(link.CanReceiveAnswer, new(EventKind.ReceiveAnswer, link.Asker.Number, link.Answerer.Number));
            AddIf(link is { CanReceiveAnswer: true, Outcome: not null }, new(EventKind.LoseAnswer, link.Asker.Number, link.Answerer.Number));
        }

        foreach (ModelInstance instance in Instances)
        {
            AddIf(instance.TakesCalls, new(EventKind.Write, instance.Number));
            AddIf(instance.IsPaused || instance.IsStarved, new(EventKind.Recover, instance.Number));
            bool mayFail = instance is { TakesCalls: true, IsStarved: false } && Array.Exists(Instances, one => one != instance && IsSurvivor(one));
            Array.ForEach(s_faults, fault => AddIf(mayFail, new(fault, instance.Number)));
        }

        return events;

        void AddIf(bool isPossible, ModelEvent possible) => events.AddRange(isPossible ? [possible] : []);
    }

    public void Apply(ModelEvent next)
    {
        Now += TimeSpan.FromMicroseconds(1);
        switch (next.Kind)
        {
            case EventKind.Write:
                Write(next.At, isRemoval: false);
                break;
            case EventKind.ReceivePull:
                FindLink(asker: next.Other, next.At).ReceivePull();
                break;
            case EventKind.ReceiveAnswer:
                FindLink(next.At, next.Other).ReceiveAnswer();
                break;
            case EventKind.LoseAnswer:
                FindLink(next.At, next.Other).Fail(CallResult.Unreachable);
                break;
            case EventKind.Recover:
                Instances[next.At].Recover();
                break;
            case EventKind.Tick:
                Tick();
                break;
            case EventKind.Wait:
                Run(TicksInWait);
                break;
            default:
                Instances[next.At].Fail(next.Kind);
                break;
        }
    }

    public void Write(int instance, bool isRemoval)
    {
        ModelInstance writer = Instances[instance];
        ModelHistory.Write write = History.Add(isRemoval);
        writer.Call(ticket => writer.Machine.TryWrite(Key, write.Value, isRemoval ? null : s_sliding, ticket, write, Now));
    }

    /// <summary>Writes other keys.</summary>
    public void Crawl(int instance, int pages, int pageBytes)
    {
        for (int i = 0; i < pages; i++)
        {
            _keys.Add($"{i}");
            Assert.That(Instances[instance].Machine.TryWrite($"{i}", new byte[pageBytes], s_sliding, PeerRoster.NoTicket, new WriteWaiter(), Now));
        }

        Instances[instance].Continue();
    }

    /// <summary>Moves the date so far that the next read renews the key.</summary>
    public void MakeRenewalDue() => _dateOffset += s_sliding.SlidingExpiration!.Value / 4;

    public void Read(ModelInstance reader)
    {
        ModelHistory.Write? owed = History.Owed;
        reader.Call(ticket =>
        {
            bool isAdmitted = reader.Machine.TryRead(Key, ticket, Now, out byte[]? value);
            if (isAdmitted && owed is not null && !History.Explains(value, owed) && !IsExcused(owed, value))
            {
                Violation ??= $"Instance {reader.Number} has read {value?[0]}, although the write {owed.Start} had returned.";
            }

            return isAdmitted;
        });
    }

    /// <summary>Reads on every instance: at once, in the moment of its recovery, and when all is quiet.</summary>
    public void ReadEverywhere()
    {
        ReadAll();
        DeliverAll();
        foreach (ModelInstance instance in Instances.Where(static one => one.IsPaused || one.IsStarved))
        {
            instance.Recover();
            Read(instance);
        }

        FinishCalls();
        ReadAll();
        FinishCalls();

        void ReadAll() => Array.ForEach(Array.FindAll(Instances, static one => one.TakesCalls), Read);
    }

    /// <summary>Lets more than a lease pass. All instances must then agree on every key, also on writes that never returned.</summary>
    public void CompareCopies()
    {
        if (_mayEvict)
        {
            return;
        }

        Run(TicksInWait);
        Dictionary<string, byte?> firstRead = [];
        foreach (ModelInstance reader in Instances.Where(static one => one.TakesCalls))
        {
            reader.Call(ticket => _keys.All(key => TryCompare(reader, key, ticket)));
        }

        FinishCalls();

        bool TryCompare(ModelInstance reader, string key, long ticket)
        {
            bool isAdmitted = reader.Machine.TryRead(key, ticket, Now, out byte[]? value);
            if (isAdmitted && !firstRead.TryAdd(key, value?[0]) && firstRead[key] != value?[0])
            {
                Violation ??= $"At rest, instance {reader.Number} has '{value?[0]}' for '{key}', and another has '{firstRead[key]}'.";
            }

            return isAdmitted;
        }
    }

    /// <summary>Lets ticks pass, and each message arrive at once.</summary>
    public void Run(int ticks)
    {
        DeliverAll();
        for (int i = 0; i < ticks; i++)
        {
            Tick();
            DeliverAll();
        }
    }

    /// <summary>Lets the messages on some links arrive, until none is left there.</summary>
    public void Deliver(Predicate<ModelLink> isChosen)
    {
        Array.ForEach(Instances, static instance => instance.Continue());
        while (Array.Find(Links, link => (link.CanReceiveAnswer || link.CanReceivePull) && isChosen(link)) is { } link)
        {
            if (link.CanReceiveAnswer)
            {
                link.ReceiveAnswer();
            }
            else
            {
                link.ReceivePull();
            }
        }
    }

    public ModelLink FindLink(int asker, int answerer) =>
        Array.Find(Links, link => link.Asker.Number == asker && link.Answerer.Number == answerer)!;

    private static bool IsSurvivor(ModelInstance instance) => instance is { FailedAt: null, Machine.HasStarted: true };

    /// <summary>A full cache may evict. And the manual promises nothing to a slow instance that has lost both others.</summary>
    private bool IsExcused(ModelHistory.Write owed, byte[]? value) => (_mayEvict && value is null)
        || (Array.Exists(Instances, static one => one.IsSlow && one.FailedAt is null)
            && Array.TrueForAll(Instances, one => one.IsSlow || one.FailedAt > owed.Start));

    private void FinishCalls()
    {
        DeliverAll();
        for (int ticks = 0; Array.Exists(Instances, static one => one.HasWaitingCallers) && Violation is null; ticks++)
        {
            Violation = ticks == TicksForCall ? "A call does not return." : null;
            Run(1);
        }
    }

    private void Tick()
    {
        Now += CacheLimits.TickInterval;
        foreach (ModelInstance instance in Instances.Where(static one => one.IsRunning))
        {
            instance.Tick();
        }

        foreach (ModelLink link in Links.Where(static link => link.Asker.IsReceiving))
        {
            if (Now - link.Pull?.SentAt >= CacheLimits.LeaseDuration
                && !link.Asker.Lag.Explains(CacheLimits.LeaseDuration))
            {
                link.Fail(CallResult.TimedOut);
            }
        }
    }

    private void DeliverAll() => Deliver(static _ => true);
}
