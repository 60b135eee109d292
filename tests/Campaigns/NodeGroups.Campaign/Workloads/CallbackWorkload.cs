using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Protocol;

namespace NodeGroups.Campaign;

/// <summary>Hands callbacks to members, which invoke them later. One runs exactly while it is valid.</summary>
internal sealed class CallbackWorkload(IServiceProvider services) : Workload(services)
{
    private static readonly TimeSpan s_lease = TimeSpan.FromSeconds(4);
    private static readonly CallOptions s_patient = new() { Timeout = TimeSpan.FromSeconds(20) };

    /// <summary>Within this time of a lease's end, an invocation may be on either side of it.</summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromMilliseconds(100);

    private static readonly RpcMethod<Job, CallResult> s_invoke = RpcMethod.Create<Job, CallResult>("callbacks.invoke");

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroupsHandler(
        s_invoke, (CallbackWorkload workload, Job job, CancellationToken stop) => workload.InvokeLaterAsync(job, stop));

    /// <summary>Lets some callbacks end while all is calm.</summary>
    public override Task CheckAllAsync() => Referee.Cluster.DelayAsync(TimeSpan.FromSeconds(15));

    public override Task RunAsync(CancellationToken stopping) => RepeatAsync(ActAsync, stopping);

    private async Task ActAsync(CancellationToken stopping)
    {
        TimeSpan started = Now;
        TimeSpan validUntil = started + s_lease;
        CallResult end = CallResult.CallbackExpired;
        long number = Referee.NextNumber();
        int runs = 0;
        RemoteCallback<long> callback = Node.CreateCallback<long>(OnInvoked, s_lease);
        Job job = new(callback, number, Referee.Draw(0, 10));
        Task<CallResult?> outcome = SendAsync(job, stopping);

        await Task.Delay(Referee.Draw(0, 3), Clock, stopping);
        int change = Referee.Random.Next(3);
        if (change == 1 && Node.Callbacks.Renew(callback.Token, s_lease))
        {
            validUntil = Now + s_lease;
        }
        else if (change == 2 && Node.Callbacks.Revoke(callback.Token))
        {
            (validUntil, end) = (Now, CallResult.CallbackRevoked);
        }

        CallResult? result = await outcome;
        TimeSpan invoked = started + job.Delay;
        CallResult expected = invoked < validUntil ? CallResult.Replied : end;
        if (Referee.IsCalmSince(started) && (invoked - validUntil).Duration() > s_margin
            && (result != expected || runs != (expected == CallResult.Replied ? 1 : 0)))
        {
            Report($"The callback {number} ran {runs} times and ended with {result}, not with {expected}.");
        }

        ValueTask OnInvoked(long value, CallContext call, CancellationToken cancellationToken)
        {
            if (value != number || ++runs > 1 || (Now > validUntil && !Referee.WasPausedSince(Node.Name, started)))
            {
                Report($"The callback {number}, valid until {validUntil}, got {value} in its run {runs}.");
            }

            return ValueTask.CompletedTask;
        }
    }

    /// <returns>How the member's invocation has ended; null if the member did not answer.</returns>
    private async Task<CallResult?> SendAsync(Job job, CancellationToken stopping)
    {
        try
        {
            return await Instance.Instances.CallAsync(Referee.Choose(Instance.Instances.View.Members), s_invoke, job, s_patient, stopping);
        }
        catch (CallFailedException)
        {
            return null;
        }
    }

    private async Task<CallResult> InvokeLaterAsync(Job job, CancellationToken cancellationToken)
    {
        await Task.Delay(job.Delay, Clock, cancellationToken);
        try
        {
            await Node.InvokeAsync(job.Callback, job.Number, cancellationToken: cancellationToken);
            return CallResult.Replied;
        }
        catch (CallFailedException failure)
        {
            return failure.Error.Reason;
        }
    }

    private sealed record Job(RemoteCallback<long> Callback, long Number, TimeSpan Delay);
}
