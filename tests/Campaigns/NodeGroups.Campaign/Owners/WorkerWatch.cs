namespace NodeGroups.Campaign;

/// <summary>Checks twice a second that no key has a wrong number of workers for long: two, or none while a majority is
/// connected.</summary>
/// <remarks>Further faults do not extend the time of two workers. They do extend the time without one, because faults
/// can hit one new owner after the other before it starts.</remarks>
internal sealed class WorkerWatch(Referee referee, Func<string, int> countWorkers, Func<bool> hasMajority)
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    private readonly Dictionary<string, TimeSpan> _lastWithOneAtMost = [];
    private readonly Dictionary<string, TimeSpan> _lastWithOneAtLeast = [];
    private TimeSpan _lastFault;

    public void OnFault() => _lastFault = referee.Cluster.Elapsed;

    public async Task RunAsync()
    {
        while (true)
        {
            bool needsWorker = hasMajority();
            foreach (string key in OwnerScenario.Keys)
            {
                Check(key, needsWorker, referee.Cluster.Elapsed);
            }

            await referee.Cluster.DelayAsync(TimeSpan.FromMilliseconds(500));
        }
    }

    private void Check(string key, bool needsWorker, TimeSpan now)
    {
        int workers = countWorkers(key);
        if (workers <= 1)
        {
            _lastWithOneAtMost[key] = now;
        }
        else if (now - _lastWithOneAtMost[key] > Limit)
        {
            referee.Report($"{key} has had {workers} workers for more than {Limit}.");
        }

        if (workers >= 1 || !needsWorker)
        {
            _lastWithOneAtLeast[key] = now;
        }
        else if (now - _lastWithOneAtLeast[key] > Limit && now - _lastFault > Limit)
        {
            referee.Report($"{key} has had 0 workers for more than {Limit}.");
        }
    }
}
