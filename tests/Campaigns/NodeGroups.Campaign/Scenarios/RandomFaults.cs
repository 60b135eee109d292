using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Causes many random faults at a time.</summary>
internal sealed class RandomFaults(Referee referee)
{
    private readonly TestCluster _cluster = referee.Cluster;
    private readonly TimeSpan _usualLatency = referee.Cluster.Latency;

    /// <summary>The stop or start of each host that goes on in the background.</summary>
    private readonly Dictionary<TestHost, Task> _transitions = [];

    /// <summary>Causes one fault, or ends one.</summary>
    public void CauseOne()
    {
        TestHost[] hosts = [.. _cluster.Hosts];
        referee.Random.Shuffle(hosts);
        int side = referee.Random.Next(1, hosts.Length);
        switch (referee.Random.Next(16))
        {
            case 0 or 1:
                _cluster.Cut(hosts[..side], hosts[side..]);
                break;
            case 2:
                _cluster.Cut(hosts[0], hosts[1]);
                break;
            case 3:
                _cluster.CutOneWay(hosts[0], hosts[1]);
                break;
            case 4 or 5 or 6:
                HealNetwork();
                break;
            case 7:
                _cluster.Loss = referee.Choose([0.01, 0.05, 0.3]);
                break;
            case 8:
                _cluster.Latency = TimeSpan.FromMilliseconds(referee.Choose([5, 50, 400]));
                break;
            case 9:
                Pause(hosts[0]);
                break;
            case 10:
                hosts[0].ClockOffset = referee.Draw(-7200, 7200);
                break;
            case 11:
                _cluster.Crash(hosts[0]);
                break;
            case 12:
                _cluster.Kill(hosts[0]);
                break;
            case 13:
                Begin(hosts[0], _cluster.StopAsync);
                break;
            default:
                Begin(hosts.FirstOrDefault(static host => !host.IsRunning) ?? hosts[0], _cluster.RestartAsync);
                break;
        }
    }

    /// <summary>Ends all faults. Most hosts that have ended start again, and some stay away.</summary>
    public async Task HealAsync()
    {
        HealNetwork();
        await Task.WhenAll(_transitions.Values);
        await _cluster.UntilAsync(
            () => !_cluster.Hosts.Any(host => referee.WasPausedSince(host.Name, _cluster.Elapsed)));
        foreach (TestHost host in _cluster.Hosts.Where(static host => !host.IsRunning))
        {
            if (_cluster.Hosts.Count(static one => one.IsRunning) < 2 || referee.Random.Next(4) > 0)
            {
                await _cluster.RestartAsync(host);
            }
        }
    }

    private void HealNetwork()
    {
        _cluster.Heal();
        if (_cluster.Loss > 0 || _cluster.Latency != _usualLatency)
        {
            (_cluster.Loss, _cluster.Latency) = (0, _usualLatency);
        }
    }

    private void Pause(TestHost host)
    {
        if (host.IsRunning)
        {
            TimeSpan duration = referee.Draw(0.1, referee.Choose([3, 15, 90]));
            referee.OnPaused(host.Name, duration);
            _cluster.Pause(host, duration);
        }
    }

    private void Begin(TestHost host, Func<TestHost, Task> transition)
    {
        if (_transitions.GetValueOrDefault(host) is null or { IsCompleted: true }
            && !referee.WasPausedSince(host.Name, _cluster.Elapsed))
        {
            _transitions[host] = AllowFailureAsync(transition(host));
        }
    }

    /// <summary>Allows the exceptions that the manual names for a fault, and reports any other.</summary>
    private async Task AllowFailureAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (Exception exception)
            when (exception is OperationCanceledException or ObjectDisposedException or CallFailedException)
        {
            _cluster.Log($"that ended with {exception.GetType().Name}");
        }
        catch (Exception exception)
        {
            referee.Report($"An operation threw {exception}");
        }
    }
}
