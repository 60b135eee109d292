using System.Diagnostics;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Lets every server send at a fixed rate, in turn to all, to the group and to the connections.</summary>
internal sealed class SteadyLoad : IDisposable
{
    private const int MessagesPerSecond = 1000;

    private readonly PeriodicTimer _timer = new(TimeSpan.FromMilliseconds(5));
    private readonly Load[] _loads;
    private readonly Task _pacing;

    /// <param name="servers">The servers.</param>
    /// <param name="clients">The clients that must get every message.</param>
    public SteadyLoad(IEnumerable<ServerProcess> servers, IReadOnlyList<LoadClient> clients)
    {
        _loads = [.. servers.Select(server => new Load(server, clients, alternates: true))];
        _pacing = PaceAsync();
    }

    /// <summary>Waits until the clients have all that is due by now, and at least one message of each server.</summary>
    /// <returns>False if some do not arrive.</returns>
    public bool TryCatchUp(CancellationToken cancellationToken)
    {
        long due = Math.Max(1, _loads.Min(static load => load.Allowed));
        return Waiting.TryReach(() => _loads.Sum(load => Math.Min(due, load.CountReceived())), due * _loads.Length,
            cancellationToken);
    }

    /// <summary>Stops sending, waits for the rest, and prints what the clients have received.</summary>
    /// <returns>Whether each has received every message, once and in order.</returns>
    public bool Check(string title, CancellationToken cancellationToken)
    {
        _timer.Dispose();
        _pacing.Finish(cancellationToken);
        long due = _loads.Sum(static load => (long)load.Stop() * load.Receptions.Count);
        Reception[] receptions = [.. _loads.SelectMany(static load => load.Receptions)];
        Waiting.TryReach(CountReceived, due, cancellationToken);
        long lost = due - CountReceived();
        int overtaken = receptions.Sum(static reception => reception.Overtaken);
        int repeated = receptions.Sum(static reception => reception.Repeated);
        Console.WriteLine($"  {title}: {due:N0} due, {lost:N0} lost, {overtaken:N0} overtaken, {repeated:N0} repeated");
        return due > 0 && (lost, overtaken, repeated) == (0, 0, 0);

        long CountReceived() => receptions.Sum(static reception => (long)reception.Count);
    }

    public void Dispose() => _timer.Dispose();

    private async Task PaceAsync()
    {
        long start = Stopwatch.GetTimestamp();
        while (await _timer.WaitForNextTickAsync())
        {
            long due = (long)(Stopwatch.GetElapsedTime(start).TotalSeconds * MessagesPerSecond);
            Array.ForEach(_loads, load => load.AllowUpTo(due));
        }
    }
}
