using System.Collections.Concurrent;

namespace NodeGroups.Benchmarks.Day;

/// <summary>The messages to all instances or to all clients of the hub, and who has received them. Thread-safe.</summary>
/// <param name="journal">The journal.</param>
/// <param name="kind">What its listeners are, for the report of a loss.</param>
internal sealed class Audience(Journal journal, string kind)
{
    private readonly ConcurrentQueue<Listener> _listeners = [];
    private readonly ConcurrentQueue<SentMessage> _unchecked = [];

    /// <summary>The message of each sender that was checked last, by its port.</summary>
    private readonly ConcurrentDictionary<int, SentMessage> _lastChecked = [];

    /// <summary>Adds an instance or a connection that has to get all later messages.</summary>
    public void Add(Listener listener)
    {
        listener.Start = journal.Now;
        _listeners.Enqueue(listener);
    }

    /// <summary>Records a message whose request has succeeded.</summary>
    public void OnSent(long number, TimeSpan due, int? port) => _unchecked.Enqueue(new SentMessage(number, due, journal.Now, port));

    /// <summary>Records a message's arrival, and reports it if it has come before.</summary>
    public void OnReceived(Listener listener, long number)
    {
        if (!listener.Received.TryAdd(number, journal.Now))
        {
            journal.Report($"{kind} at the port {listener.Port} gets the message {number} twice.");
        }
    }

    /// <summary>Reports each loss and each wrong order among the messages that have had their time to arrive.</summary>
    /// <returns>Their deliveries.</returns>
    public List<Sample> Check()
    {
        List<Sample> deliveries = [];
        while (_unchecked.TryPeek(out SentMessage? sent) && sent.End + Journal.Deadline < journal.Now && _unchecked.TryDequeue(out _))
        {
            // A sender that is killed may lose what it has queued.
            bool isSenderHealthy = !journal.WasImpaired(sent.Port, sent.Due, sent.End + Journal.Moment);
            foreach (Listener listener in _listeners.Where(one => one.Start < sent.Due && !(one.End < sent.End + Journal.Moment)))
            {
                if (listener.FindArrival(sent.Number) is { } arrival)
                {
                    deliveries.Add(new Sample(sent.Due, arrival, isSenderHealthy && !journal.WasImpaired(listener.Port, sent.Due, arrival)));
                }
                else if (isSenderHealthy)
                {
                    journal.Report($"{kind} at the port {listener.Port} lacks the message {sent.Number} of {sent.Due.TotalSeconds:N1} s.");
                }
            }

            if (isSenderHealthy && sent.Port is { } port)
            {
                CheckOrder(_lastChecked.GetValueOrDefault(port), sent);
                _lastChecked[port] = sent;
            }
        }

        return deliveries;
    }

    /// <summary>Two messages of one sender have an order only if their requests did not overlap.</summary>
    private void CheckOrder(SentMessage? earlier, SentMessage later)
    {
        if (earlier is null || earlier.End >= later.Due)
        {
            return;
        }

        foreach (Listener listener in _listeners.Where(one => one.Start < earlier.Due && one.FindArrival(later.Number) < one.FindArrival(earlier.Number)))
        {
            journal.Report($"{kind} at the port {listener.Port} gets the message {later.Number} before {earlier.Number}.");
        }
    }

    private sealed record SentMessage(long Number, TimeSpan Due, TimeSpan End, int? Port);
}

/// <summary>An instance, or one connection of a hub's client.</summary>
/// <param name="port">The port of the instance.</param>
internal sealed class Listener(int port)
{
    public int Port => port;

    public TimeSpan Start { get; set; }

    /// <summary>Gets or sets when it was told to stop, or lost its connection; null until then.</summary>
    public TimeSpan? End { get; set; }

    /// <summary>Gets the arrival of each message by its number.</summary>
    public ConcurrentDictionary<long, TimeSpan> Received { get; } = [];

    public TimeSpan? FindArrival(long number) => Received.TryGetValue(number, out TimeSpan arrival) ? arrival : null;
}
