using System.Diagnostics.CodeAnalysis;

namespace NodeGroups;

/// <summary>The result or error of one member in a call to a group. Immutable.</summary>
/// <typeparam name="T">The result's type.</typeparam>
/// <remarks>Use <see cref="HasValue"/> to see whether the member replied, because a result can be null.</remarks>
public sealed class MemberReply<T>
{
    private readonly T? _value;

    internal MemberReply(Member member, T? value, CallFailure? failure, TimeSpan latency)
    {
        Member = member;
        _value = value;
        Failure = failure;
        Latency = latency;
    }

    /// <summary>Gets the member.</summary>
    public Member Member { get; }

    /// <summary>Gets how the call ended.</summary>
    public ReplyStatus Status => Error?.Status ?? ReplyStatus.Replied;

    /// <summary>Gets the error; null if the member replied.</summary>
    public CallError? Error => Failure?.Error;

    /// <summary>Gets the time from the start of the call to its result or error.</summary>
    public TimeSpan Latency { get; }

    /// <summary>Gets a value indicating whether the member replied.</summary>
    public bool HasValue => Failure is null;

    /// <summary>Gets the result.</summary>
    /// <exception cref="CallFailedException">The call to the member failed.</exception>
    public T Value => Failure is null ? _value! : throw new CallFailedException(Failure, Member.ToPeer());

    internal CallFailure? Failure { get; }

    /// <summary>Gets the result, if there is one.</summary>
    /// <param name="value">The result.</param>
    /// <returns>Whether the member replied.</returns>
    public bool TryGetValue([MaybeNullWhen(false)] out T value)
    {
        value = _value!;
        return Failure is null;
    }

    /// <summary>Returns a string for display.</summary>
    /// <returns>For example <c>alpha(1f2e3d4c)@127.0.0.1:7400: TimedOut</c>.</returns>
    public override string ToString() => Error is null ? $"{Member}: {_value}" : $"{Member}: {Error}";
}
