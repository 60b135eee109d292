using System.Collections;

namespace NodeGroups;

/// <summary>The results of a call to a group, one for each member, in the order of their IDs. Immutable.</summary>
/// <typeparam name="T">The result's type.</typeparam>
public sealed class GroupReply<T> : IReadOnlyList<MemberReply<T>>
{
    private readonly MemberReply<T>[] _replies;
    private readonly Lazy<Dictionary<Member, T>> _values;
    private readonly Lazy<Dictionary<Member, CallError>> _errors;
    private readonly Lazy<T[]> _results;

    internal GroupReply(MemberReply<T>[] replies)
    {
        _replies = replies;
        RepliedCount = replies.Count(static reply => reply.HasValue);
        _values = new(() => replies.Where(static reply => reply.HasValue)
            .ToDictionary(static reply => reply.Member, static reply => reply.Value, MemberIdentityComparer.Instance));
        _errors = new(() => replies.Where(static reply => !reply.HasValue)
            .ToDictionary(static reply => reply.Member, static reply => reply.Error!, MemberIdentityComparer.Instance));
        _results = new(() => [.. replies.Where(static reply => reply.HasValue).Select(static reply => reply.Value)]);
    }

    /// <summary>Gets the number of members that were called.</summary>
    public int Count => _replies.Length;

    /// <summary>Gets the number of members that replied.</summary>
    public int RepliedCount { get; }

    /// <summary>Gets a value indicating whether every member replied.</summary>
    public bool AllReplied => RepliedCount == Count;

    /// <summary>Gets the results by member.</summary>
    public IReadOnlyDictionary<Member, T> Values => _values.Value;

    /// <summary>Gets the results without their members.</summary>
    public IReadOnlyList<T> Results => _results.Value;

    /// <summary>Gets the errors by member.</summary>
    public IReadOnlyDictionary<Member, CallError> Errors => _errors.Value;

    /// <summary>Gets the result or error of one member.</summary>
    /// <param name="index">A number from 0 to <see cref="Count"/> − 1.</param>
    public MemberReply<T> this[int index] => _replies[index];

    /// <summary>Finds the result or error of a member.</summary>
    /// <param name="id">The member's ID.</param>
    /// <returns>The result or error; null if the member was not called.</returns>
    public MemberReply<T>? Find(NodeId id) => Array.Find(_replies, reply => reply.Member.Id == id);

    /// <inheritdoc/>
    public IEnumerator<MemberReply<T>> GetEnumerator() => ((IEnumerable<MemberReply<T>>)_replies).GetEnumerator();

    /// <inheritdoc/>
    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Returns a string for display.</summary>
    /// <returns>For example <c>48 of 50 replied</c>.</returns>
    public override string ToString() => $"{RepliedCount} of {Count} replied";
}
