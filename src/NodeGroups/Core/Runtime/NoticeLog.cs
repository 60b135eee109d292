using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Logs the events that the protocol's state machine reports, such as joins and lost messages. It combines or
/// rate-limits frequent entries. It first records membership events in the <see cref="MemberHistory"/>.</summary>
internal sealed class NoticeLog
{
    private readonly ILogger _logger;
    private readonly MemberHistory _history;
    private readonly MemberLossLog _losses;
    private readonly JoinLog _joins;
    private readonly DialProblems _dials;
    private readonly Dictionary<ProtocolNoticeKind, RateLimitedLog> _limits = [];

    public NoticeLog(
        ILogger logger, DialProblems dials, TimeProvider timeProvider, Func<int> countMembers, MemberHistory history)
    {
        _dials = dials;
        _logger = logger;
        _history = history;
        _losses = new MemberLossLog(logger, timeProvider, countMembers, dials.Find, history);
        _joins = new JoinLog(logger, timeProvider, dials.Find);
        foreach (ProtocolNoticeKind kind in Enum.GetValues<ProtocolNoticeKind>())
        {
            _limits.Add(kind, new RateLimitedLog(timeProvider, left => WriteSuppressed(kind, left)));
        }
    }

    /// <summary>Warns if large messages can take more than half of the heap.</summary>
    public void CheckLargeLimit(long bytesLimit, long heapLimit)
    {
        if (bytesLimit > heapLimit / 2)
        {
            NodeLog.LargeLimitTooHigh(_logger, bytesLimit >> 20, heapLimit >> 20);
        }
    }

    /// <summary>Writes the log entries that were delayed to be merged with others.</summary>
    public void Flush()
    {
        _joins.Flush();
        _losses.Flush();
    }

    public void Write(ProtocolNotice notice)
    {
        if (notice is { Kind: ProtocolNoticeKind.MemberDied, Member: { } dead })
        {
            notice = notice with { Detail = _losses.RefineCause(dead, notice.Detail) };
        }

        if (!_history.Record(notice))
        {
            return;
        }

        switch (notice)
        {
            case { Kind: ProtocolNoticeKind.JoinAttempt }:
                _joins.Attempt(NodeAddress.Parse(notice.Detail));
                return;
            case { Kind: ProtocolNoticeKind.StartedAlone }:
                _joins.StartedAlone(_dials.Refusals);
                break;
            case { Kind: ProtocolNoticeKind.Joined or ProtocolNoticeKind.Began }:
                _joins.Joined();
                break;
            case { Kind: ProtocolNoticeKind.MemberJoined }:
                _losses.Joined();
                break;
            case { Kind: ProtocolNoticeKind.MemberLeft, Member: { } member }:
                _losses.Left(member);
                break;
            case { Kind: ProtocolNoticeKind.MemberSuspected, Member: { } member }:
                _losses.Suspected(member);
                return;
            case { Kind: ProtocolNoticeKind.MemberRefuted, Member: { } member }:
                _losses.Refuted(member);
                return;
            case { Kind: ProtocolNoticeKind.MemberDied, Member: { } member }:
                _losses.Lost(member, notice.Detail);
                return;
        }

        if (!_logger.IsEnabled(LevelOf(notice.Kind)) || !_limits[notice.Kind].TryAcquire())
        {
            return;
        }

        Action? write = notice.Kind switch
        {
            ProtocolNoticeKind.RumorLost => () => GossipLog.RumorLost(_logger, notice.Detail),
            ProtocolNoticeKind.GroupCutOff => () => GossipLog.GroupCutOff(_logger, notice.Group.Value, notice.Detail),
            ProtocolNoticeKind.StrategyFailed =>
                () => GossipLog.StrategyFailed(_logger, notice.Detail, notice.Exception),
            ProtocolNoticeKind.MessageDropped => () => GossipLog.MessageDropped(_logger, notice.Detail),
            ProtocolNoticeKind.RouteChosen =>
                () => GossipLog.RouteChosen(_logger, notice.Detail, notice.Plan?.Prediction ?? ""),
            ProtocolNoticeKind.AddressConflict => () => NodeLog.AddressConflict(_logger, notice.Detail),
            ProtocolNoticeKind.Joined => () => NodeLog.Joined(_logger, notice.MembersInView),
            ProtocolNoticeKind.Began => () => NodeLog.Began(_logger),
            ProtocolNoticeKind.StartedAlone => () => NodeLog.StartedAlone(_logger),
            ProtocolNoticeKind.MemberJoined =>
                () => NodeLog.MemberJoined(_logger, notice.Member, notice.MembersInView),
            ProtocolNoticeKind.MemberLeft => () => NodeLog.MemberLeft(_logger, notice.Member, notice.MembersInView),
            ProtocolNoticeKind.SelfRefuted => () => NodeLog.SelfRefuted(_logger),
            _ => null,
        };
        write?.Invoke();
    }

    /// <summary>Logs the number of suppressed entries. This is a warning only if they were warnings or errors, because
    /// many joins at once require no action.</summary>
    private void WriteSuppressed(ProtocolNoticeKind kind, long count)
    {
        string name = kind.ToString();
        if (LevelOf(kind) >= LogLevel.Warning)
        {
            NodeLog.NoticesLeftOut(_logger, count, name);
        }
        else
        {
            NodeLog.RoutineNoticesLeftOut(_logger, count, name);
        }
    }

    private static LogLevel LevelOf(ProtocolNoticeKind kind) => kind switch
    {
        ProtocolNoticeKind.StrategyFailed or ProtocolNoticeKind.AddressConflict => LogLevel.Error,
        ProtocolNoticeKind.RumorLost or ProtocolNoticeKind.SelfRefuted or ProtocolNoticeKind.GroupCutOff =>
            LogLevel.Warning,
        ProtocolNoticeKind.MessageDropped or ProtocolNoticeKind.RouteChosen => LogLevel.Debug,
        _ => LogLevel.Information,
    };
}
