using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>A host that has a sickness, from <see cref="Infect"/> until <see cref="Cure"/>.</summary>
internal sealed class Patient(TestCluster cluster, TestHost host, Sickness sickness)
{
    private readonly long? _usualUpload = host.UploadLimit;
    private TestHost[] _unreachable = [];
    private bool _isCured;

    public void Infect()
    {
        cluster.Log($"== {host} {sickness}");
        switch (sickness.Kind)
        {
            case SicknessKind.Lag:
                host.Lag = TimeSpan.FromSeconds(sickness.Degree);
                break;
            case SicknessKind.Starvation:
                host.Starve(TimeSpan.FromSeconds(sickness.Degree));
                break;
            case SicknessKind.ThinUpload:
                host.UploadLimit = (long)sickness.Degree;
                break;
            default:
                _ = RecurAsync();
                break;
        }
    }

    /// <summary>Ends the sickness. A pause that has begun runs to its end.</summary>
    public void Cure()
    {
        if (_isCured)
        {
            return;
        }

        _isCured = true;
        cluster.Log($"== {host} is cured");
        host.Lag = TimeSpan.Zero;
        host.Starve(TimeSpan.Zero);
        host.UploadLimit = _usualUpload;
        Reconnect();
    }

    private async Task RecurAsync()
    {
        TimeSpan duration = TimeSpan.FromSeconds(sickness.Degree);
        while (!_isCured)
        {
            if (sickness.Kind == SicknessKind.Pauses)
            {
                cluster.Pause(host, duration);
            }
            else
            {
                _unreachable = [.. cluster.Hosts.Where(other => other.Address != host.Address)];
                cluster.Cut([host], _unreachable);
            }

            await cluster.DelayAsync(duration);
            Reconnect();
            await cluster.DelayAsync(TimeSpan.FromSeconds(sickness.Respite));
        }
    }

    private void Reconnect()
    {
        Array.ForEach(_unreachable, other => cluster.Heal(host, other));
        _unreachable = [];
    }
}
