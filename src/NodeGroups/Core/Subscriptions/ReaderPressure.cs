using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Reports to flow control whether any of this node's subscriptions in a group has fallen behind, so that
/// publishers can be paused. It also reports when such a subscription was last read. Thread-safe.</summary>
/// <remarks>Subscriptions remain when the node leaves and rejoins a group, so this object belongs to the
/// <see cref="GroupState"/>, which remains too. A timer polls the slow subscriptions, so that reading a message needs
/// no clock access or post to the loop.</remarks>
internal sealed class ReaderPressure(GroupState group, INodeLoop loop, GossipSettings settings, TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private readonly LoopLock _lock = new();

    /// <summary>The subscriptions that are behind, since when, and when each last advanced or fell behind.</summary>
    private readonly Dictionary<Subscription, (long Since, long Advanced)> _behind = [];
    private bool _isWatching;

    public bool HoldsPublishers => group.Options.SlowReceivers == SlowReceiverPolicy.HoldPublishers;

    /// <summary>Gets how many bytes may still be in flight after publishers are held: the retention limit, plus each
    /// member's allowance for its own large payloads.</summary>
    public double InFlightBytes =>
        settings.RetainedBytesLimit + (Math.Max(1, group.View.Members.Count) * (settings.Large.BytesLimit / 2.0));

    /// <summary>Records that a subscription has fallen behind, caught up or ended. Posts to the loop.</summary>
    public void Update(Subscription subscription)
    {
        long now = time.GetTimestamp();
        using (_lock.EnterScope())
        {
            subscription.AllowInFlight(InFlightBytes);
            if (!subscription.IsBehind)
            {
                _behind.Remove(subscription);
            }
            else if (_behind.TryAdd(subscription, (now, now)) && !_isWatching)
            {
                _isWatching = true;
                NodeTime.Of(time).Loops.Start("monitoring slow subscribers", WatchAsync, CancellationToken.None);
            }
        }

        Report();
    }

    /// <summary>Notifies the state machine again if a subscription is behind, for example after a join. Posts to the
    /// loop.</summary>
    public void Renew()
    {
        if (FindLastAdvance() is not null)
        {
            Report();
        }
    }

    private async Task WatchAsync()
    {
        bool isWatching = true;
        while (isWatching)
        {
            await Task.Delay(s_interval, time).ConfigureAwait(false);
            long now = time.GetTimestamp();
            Subscription[] advanced;
            using (_lock.EnterScope())
            {
                _isWatching = isWatching = _behind.Count > 0;
                advanced = Array.FindAll([.. _behind.Keys], subscription => Review(subscription, now));
            }

            if (advanced.Length > 0)
            {
                Array.ForEach(advanced, static subscription => subscription.UpdatePressure(endsBelowThreshold: true));
                Renew();
            }
        }
    }

    /// <returns>Whether its reader has advanced.</returns>
    private bool Review(Subscription subscription, long now)
    {
        bool hasRead = subscription.TakeHasRead();
        if (hasRead)
        {
            long since = _behind[subscription].Since;
            _behind[subscription] = (since, now);
            subscription.FollowReader(time.GetElapsedTime(since, now), InFlightBytes);
        }

        // Publishers do not wait for a stalled reader, and would fill any extra capacity.
        bool hasStopped = time.GetElapsedTime(_behind[subscription].Advanced, now) >= settings.HoldLimit;
        subscription.AllowInFlight(hasStopped ? 0 : InFlightBytes);
        return hasRead;
    }

    private long? FindLastAdvance()
    {
        using (_lock.EnterScope())
        {
            return _behind.Count == 0 ? null : _behind.Values.Max(static times => times.Advanced);
        }
    }

    /// <summary>Notifies the state machine. Two threads may post out of order, so each checks the state again after
    /// posting. The last post is therefore correct.</summary>
    private void Report()
    {
        long? advanced;
        do
        {
            advanced = FindLastAdvance();
            TimeSpan? idle = advanced is { } at ? time.GetElapsedTime(at) : null;
            loop.Post(new SetReaderPressure(group.Name, IsSlow: idle is not null) { Idle = idle });
        }
        while (FindLastAdvance() != advanced);
    }
}
