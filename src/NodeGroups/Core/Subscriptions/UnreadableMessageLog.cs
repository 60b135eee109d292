using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Logs messages that a subscription could not deserialize: at most one in ten seconds for each subscription,
/// and ten a second for the node. Thread-safe.</summary>
/// <param name="logger">The log of the node.</param>
/// <param name="time">The clock.</param>
/// <param name="all">The group <c>all</c>, in which the sender's name is looked up.</param>
internal sealed class UnreadableMessageLog(ILogger logger, TimeProvider time, GroupState all)
{
    private static readonly TimeSpan s_logInterval = TimeSpan.FromSeconds(10);

    private readonly RateLimitedLog _limit =
        new(time, left => NodeLog.NoticesLeftOut(logger, left, "unreadable messages"));

    /// <summary>Counts the messages that a subscription's ten-second limit suppresses. It reports rarely, because the
    /// subscription's next log entry also has the count.</summary>
    private readonly RateLimitedLog _paused =
        new(time, left => NodeLog.NoticesLeftOut(logger, left, "unreadable messages"), window: 30 * s_logInterval);

    /// <summary>Logs an unreadable message, unless a rate limit suppresses the entry.</summary>
    /// <param name="rumor">The message.</param>
    /// <param name="type">The type as which the subscription reads it.</param>
    /// <param name="cause">What reading it threw.</param>
    /// <param name="count">How many the subscription could not read so far.</param>
    /// <param name="logged">The timestamp of the subscription's last log entry.</param>
    public void Write(RumorMessage rumor, Type type, Exception cause, long count, ref long logged)
    {
        if (count > 1 && time.GetElapsedTime(Volatile.Read(ref logged)) < s_logInterval)
        {
            _paused.CountSuppressed();
            return;
        }

        Volatile.Write(ref logged, time.GetTimestamp());
        if (!_limit.TryAcquire())
        {
            return;
        }

        Member? sender = all.View.Find(rumor.Origin);
        GossipLog.MessageUnreadable(
            logger,
            rumor.Topic,
            sender?.ToString() ?? rumor.Origin.ToString(),
            count,
            Describe(rumor.Payload.Span),
            ExceptionText.NameOf(type),
            ExceptionText.Describe(cause),
            ExceptionKinds.FindUserFailure(cause));
    }

    /// <summary>Describes what a payload looks like, because messages do not carry the sender's type.</summary>
    private static string Describe(ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> json = payload.TrimStart(" \t\r\n"u8);
        return json.IsEmpty ? "empty" : json[0] switch
        {
            (byte)'"' => "a JSON string",
            (byte)'{' => "a JSON object",
            (byte)'[' => "a JSON array",
            (byte)'-' or (>= (byte)'0' and <= (byte)'9') => "a JSON number",
            (byte)'t' or (byte)'f' => "a JSON boolean",
            (byte)'n' => "JSON null",
            _ => "not valid JSON",
        };
    }
}
