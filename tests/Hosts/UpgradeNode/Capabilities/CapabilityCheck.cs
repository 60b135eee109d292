namespace NodeGroups.UpgradeHost;

/// <summary>Uses one capability together with the other nodes, and records what came of it.</summary>
/// <remarks>All nodes finish a phase before any starts the next, and no node joins or leaves in between. So a check
/// knows exactly what must arrive, however slow the machine is.</remarks>
internal abstract class CapabilityCheck
{
    private static readonly TimeSpan s_phaseLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    public Findings Findings { get; } = new();

    /// <summary>Runs a phase, unless the check has already failed.</summary>
    public async Task RunAsync(CheckRequest request)
    {
        if (Findings.Problem is not null)
        {
            return;
        }

        using CancellationTokenSource limit = new(s_phaseLimit);
        try
        {
            await (request.Phase switch
            {
                "prepare" => PrepareAsync(request, limit.Token),
                "act" => ActAsync(request, limit.Token),
                "verify" => VerifyAsync(request, limit.Token),
                _ => throw new ArgumentException($"There is no phase '{request.Phase}'.", nameof(request)),
            });
        }
        catch (Exception exception)
        {
            Findings.RecordProblem($"{exception.GetType().Name} in '{request.Phase}': {exception.Message}");
        }
    }

    /// <summary>Starts to use the capability, once the node runs.</summary>
    public virtual Task StartAsync() => Task.CompletedTask;

    /// <summary>Ends the use, right before the node stops.</summary>
    public virtual Task StopAsync() => Task.CompletedTask;

    protected static Task WaitForAsync(string what, Func<bool> isMet, CancellationToken limit) =>
        WaitForAsync(what, () => Task.FromResult(isMet()), limit);

    protected static async Task WaitForAsync(string what, Func<Task<bool>> isMet, CancellationToken limit)
    {
        while (!await isMet())
        {
            if (limit.IsCancellationRequested)
            {
                throw new TimeoutException($"Still waiting for {what}.");
            }

            await Task.Delay(s_pollInterval, CancellationToken.None);
        }
    }

    protected virtual Task PrepareAsync(CheckRequest request, CancellationToken limit) => Task.CompletedTask;

    protected virtual Task ActAsync(CheckRequest request, CancellationToken limit) => Task.CompletedTask;

    protected virtual Task VerifyAsync(CheckRequest request, CancellationToken limit) => Task.CompletedTask;
}
