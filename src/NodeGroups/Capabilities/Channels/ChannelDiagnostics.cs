using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Channels;

/// <summary>Wraps a channel's receiver to catch its exceptions, and logs and counts the channel's gaps and drops.
/// Thread-safe.</summary>
internal sealed class ChannelDiagnostics : IChannelReceiver
{
    private readonly IChannelReceiver _receiver;
    private readonly ChannelDrops _drops;
    private readonly ILogger _logger;
    private readonly RateLimitedLog _logLimit;
    private volatile bool _isClosed;

    public ChannelDiagnostics(NodeContext context, string channel, IChannelReceiver receiver, ChannelDrops drops)
    {
        (Channel, _receiver, _drops) = (channel, receiver, drops);
        _logger = context.Options.LoggerFactory.CreateLogger(LogCategories.Channels);
        _logLimit = new RateLimitedLog(
            context.Options.TimeProvider,
            count => ChannelLog.Suppressed(_logger, count, channel),
            window: TimeSpan.FromSeconds(10));
    }

    public string Channel { get; }

    /// <summary>Stops calling the receiver.</summary>
    public void Close() => _isClosed = true;

    public void OnMessage(Member sender, ReadOnlyMemory<byte> message) =>
        Run(sender, message, static (receiver, sender, message) => receiver.OnMessage(sender, message));

    public void OnBatchEnd(Member sender) => Run(sender, default, static (receiver, sender, _) => receiver.OnBatchEnd(sender));

    public void OnGap(Member sender)
    {
        if (_logLimit.TryAcquire())
        {
            ChannelLog.Gap(_logger, sender, Channel);
        }

        Run(sender, default, static (receiver, sender, _) => receiver.OnGap(sender));
    }

    public void OnMemberLost(Member member) =>
        Run(member, default, static (receiver, member, _) => receiver.OnMemberLost(member));

    public void OnRecipientLost(Member recipient, bool hasFailed) =>
        Run(recipient, default, (receiver, node, _) => receiver.OnRecipientLost(node, hasFailed));

    /// <summary>Reports messages that a member did not acknowledge in time.</summary>
    public void OnDropped(Member member, int messages)
    {
        _drops.OnUnacked(messages);
        if (messages > 0 && _logLimit.TryAcquire())
        {
            ChannelLog.Dropped(_logger, messages, member, Channel);
        }
    }

    public void OnLeftBehind(Member member)
    {
        if (_logLimit.TryAcquire())
        {
            ChannelLog.LeftBehind(_logger, member, Channel);
        }
    }

    /// <summary>Counts messages for a member that has closed the channel.</summary>
    public void OnUnwanted(int messages) => _drops.OnClosed(messages);

    private void Run(
        Member member, ReadOnlyMemory<byte> message, Action<IChannelReceiver, Member, ReadOnlyMemory<byte>> method)
    {
        ExecutionContext? ambient = ExecutionContext.Capture();
        try
        {
            if (!_isClosed)
            {
                method(_receiver, member, message);
            }
        }
        catch (Exception exception)
        {
            if (_logLimit.TryAcquire())
            {
                ChannelLog.ReceiverFailed(_logger, Channel, member, exception);
            }
        }
        finally
        {
            // An AsyncLocal that the receiver has set, such as a tenant, must not reach the next message of the batch.
            if (ambient is not null)
            {
                ExecutionContext.Restore(ambient);
            }
        }
    }
}
