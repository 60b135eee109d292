using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Runs one schedule on this node: at each interval, a scheduled call runs this node's handler. A scheduled
/// message is published only if this node is the member chosen to publish it. Thread-safe.</summary>
internal sealed class RunningSchedule : IDisposable
{
    private readonly NodeContext _context;
    private readonly IGroup _group;
    private readonly ScheduleData _data;
    private readonly ReadOnlyMemory<byte> _payload;
    private readonly ILogger _logger;
    private readonly RateLimitedLog _failures;
    private readonly PeriodicRun _periodic;

    public RunningSchedule(NodeContext context, IGroup group, ScheduleData data, ILogger logger)
    {
        _context = context;
        _group = group;
        _data = data;
        _logger = logger;
        _failures = new RateLimitedLog(
            Time, suppressed => ScheduleLog.FailuresLeftOut(logger, data.Id, group.Name, suppressed));
        _payload = JsonPayload.Write(data.Value, AnyJson.Default.JsonElement);
        _periodic = new PeriodicRun(Time, data.Delay, data.Interval, RunAsync);
        _periodic.Start();
    }

    public ScheduleStatus Status
    {
        get
        {
            RunCounts counts = _periodic.Counts;
            Schedule schedule =
                new(_data.Id, _group.Name, _data.Kind, _data.Name, _data.Interval, _data.RunTimeout);
            return new ScheduleStatus(
                schedule, counts.Runs, counts.Failures, counts.Skipped, counts.IsRunning, counts.LastError);
        }
    }

    private TimeProvider Time => _context.Options.TimeProvider;

    /// <summary>Aligns a scheduled call with a newer entry for the same schedule.</summary>
    public void Update(ScheduleData newer)
    {
        if (_data.Kind == ScheduleKind.Call)
        {
            _periodic.Align(newer.Delay);
        }
    }

    /// <inheritdoc cref="PeriodicRun.Drain"/>
    public void Drain() => _periodic.Drain();

    public void Dispose() => _periodic.Dispose();

    private async ValueTask<RunOutcome> RunAsync(CancellationToken cancellationToken)
    {
        if (!RunsHere())
        {
            return default;
        }

        RunOutcome outcome;
        try
        {
            outcome = await RunOnceAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            outcome = new RunOutcome(HasRun: true, ExceptionText.Describe(exception));
        }

        if (outcome.Error is { } error && !cancellationToken.IsCancellationRequested
            && !_context.Runtime.Stopped.IsCancellationRequested && _failures.TryAcquire())
        {
            ScheduleLog.RunFailed(_logger, _data.Id, _data.Name, _group.Name, error);
        }

        return outcome;
    }

    /// <summary>Returns whether this node should run the schedule. Every member runs a scheduled call. A scheduled
    /// message is published by its creator or, if the creator is not running, by the running member with the smallest
    /// id.</summary>
    private bool RunsHere()
    {
        if (_data.Kind == ScheduleKind.Call)
        {
            return true;
        }

        GroupView view = _group.View;
        Member? publisher = view.Find(_data.Id.Creator) is { } creator && IsRunning(creator)
            ? creator
            : view.Members.FirstOrDefault(IsRunning);
        return (publisher?.Id ?? _data.Id.Creator) == _context.Id;
    }

    /// <summary>A defined group also lists members that drain, and addresses without a node.</summary>
    private bool IsRunning(Member member) => member.Id == _context.Id || !(member.IsDraining || member.Id.IsNone);

    private async Task<RunOutcome> RunOnceAsync(CancellationToken cancellationToken)
    {
        if (_data.Kind == ScheduleKind.Gossip)
        {
            await _group.GossipAsync(Topic.CreateBytes(_data.Name), _payload, cancellationToken).ConfigureAwait(false);
            return new RunOutcome(HasRun: true, Error: null);
        }

        // The timeout starts first, because the handler may run synchronously.
        using CancellationTokenSource overdue = new(_data.RunTimeout, Time);
        using CancellationTokenSource ending =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, overdue.Token);
        CallContext call = new(_context.Id, _context.Address, _group.Name, _data.Name, Rumor: null);
        Task<RawReply> run = _context.Dispatcher.RunAsync(call, _payload, ending.Token);
        try
        {
            RawReply reply = await run.WaitAsync(ending.Token).ConfigureAwait(false);
            return new RunOutcome(
                HasRun: reply.Result != CallResult.Stopping,
                reply.Result is CallResult.Replied or CallResult.Stopping ? null : $"{reply.Result}: {reply.ErrorText}");
        }
        catch (OperationCanceledException)
        {
            return new RunOutcome(HasRun: true, $"The run took longer than {_data.RunTimeout}.", run);
        }
    }
}
