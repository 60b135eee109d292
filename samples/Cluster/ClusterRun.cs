using Cluster.Nodes;
using Cluster.Phases;
using Cluster.Reports;
using NodeGroups;

namespace Cluster;

/// <summary>Runs the phases of the sample in order, and always shuts the nodes down at the end.</summary>
internal sealed class ClusterRun(ClusterArguments arguments, IRunLog log)
{
    private readonly RunContext _context = new(arguments, log);

    private string _step = "";
    private ClusterReport _report = new()
    {
        Nodes = arguments.Nodes,
        Mode = arguments.Mode == ClusterMode.InProcess ? "inprocess" : "processes",
        Strategy = arguments.Strategy,
        Fanout = arguments.FanoutText,
        Seed = arguments.Seed,
    };

    public IReadOnlyList<string> Problems => _context.Problems;

    /// <summary>
    /// Runs all phases. After an error or an interruption, the report has what was measured until then.
    /// </summary>
    public async Task<ClusterReport> RunAsync(CancellationToken cancellationToken)
    {
        using LossWatch losses = _context.Losses;
        using CancellationTokenSource bound =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, losses.Token);
        try
        {
            await RunPhasesAsync(bound.Token);
        }
        catch (Exception exception)
        {
            ErrorReport error = await DescribeAsync(exception, cancellationToken);
            _report = _report with { Error = error };
            _context.Problems.Add($"{error.Step}: {error.Message}");
        }

        return _report with { Stop = await StopPhase.RunAsync(_context, _report.Error?.Node) };
    }

    private async Task RunPhasesAsync(CancellationToken cancellationToken)
    {
        _step = "launch";
        _report = _report with { Launch = await LaunchPhase.RunAsync(_context, cancellationToken) };
        _step = "converge";
        _report = _report with { Converge = await ConvergePhase.RunAsync(_context, cancellationToken) };
        _step = "rest";
        _report = _report with { Rest = await RestPhase.RunAsync(_context, cancellationToken) };
        _step = "gossip";
        SpreadPhase spread = new(_context);
        await KeepAsync(
            spread.RunAsync(cancellationToken),
            () => _report with
            {
                Gossip = spread.Gossip.Report,
                Broadcast = spread.Broadcast.Report,
                Tree = spread.Tree.Report,
                AutoRoute = spread.AutoRoute,
            });
        _step = "calls";
        CallPhase calls = new(_context);
        await KeepAsync(calls.RunAsync(cancellationToken), () => _report with { Calls = calls.Report });
        _step = "join";
        _report = _report with { Join = await JoinPhase.RunAsync(_context, cancellationToken) };
        _step = "kill";
        _report = _report with { Kill = await KillPhase.RunAsync(_context, cancellationToken) };
    }

    /// <summary>Adds the results of a step to the report, even if the step fails.</summary>
    private async Task KeepAsync(Task step, Func<ClusterReport> keep)
    {
        try
        {
            await step;
        }
        finally
        {
            _report = keep();
        }
    }

    private async Task<ErrorReport> DescribeAsync(Exception exception, CancellationToken interrupt)
    {
        if (interrupt.IsCancellationRequested)
        {
            return new ErrorReport(_step, "interrupted");
        }

        if (exception is CallFailedException && _context.Arguments.Mode == ClusterMode.Processes)
        {
            await _context.Losses.WaitAsync();
        }

        if (_context.Losses.First is { } lost)
        {
            int exitCode = await lost.Exited!;
            return new ErrorReport(
                _step, $"{lost} ended with exit code {exitCode}", lost.Name, lost.ProcessId, exitCode);
        }

        return exception is SpawnFailedException failure
            ? new ErrorReport(_step, failure.Message, failure.NodeName, failure.ProcessId, failure.ExitCode)
            : new ErrorReport(_step, exception.Message);
    }
}
