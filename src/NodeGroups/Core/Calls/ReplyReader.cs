using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Turns the outcome of a call into its result, or into an error that names the cause.</summary>
/// <param name="format">The format of the result.</param>
/// <param name="method">The name of the called method.</param>
/// <param name="timeout">The call's timeout, for error messages.</param>
internal readonly struct ReplyReader<TReply>(ValueFormat<TReply> format, string method, TimeSpan timeout)
{
    /// <exception cref="CallFailedException">The call failed.</exception>
    public TReply ReadValue(in RawReply raw, in Peer target) =>
        Read(raw, out TReply? value) is { } failure ? throw new CallFailedException(failure, target) : value!;

    public MemberReply<TReply> ReadReply(in RawReply raw, Member member, TimeSpan latency)
    {
        CallFailure? failure = Read(raw, out TReply? value);
        return new MemberReply<TReply>(member, value, failure, latency);
    }

    /// <returns>The failure; null if there is a value.</returns>
    public CallFailure? Read(in RawReply raw, out TReply? value)
    {
        if (raw.Result != CallResult.Replied)
        {
            value = default;
            return CallErrors.Describe(raw, method, timeout);
        }

        return format.Read(raw.Payload, out value) is { } cause
            ? CallErrors.DescribeUnreadable(method, typeof(TReply), cause)
            : null;
    }
}
