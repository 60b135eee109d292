using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Values;

/// <summary>A map of shared values. Every member of the group has a copy, and the last write of a key wins.
/// Thread-safe.</summary>
/// <typeparam name="T">The values' type.</typeparam>
/// <remarks>
/// <para>Get one from <see cref="IGroup.GetValuesAsync"/>. Keys are case-sensitive.</para>
/// <para>Reading is local, and sends no message. Every read of a value returns the same object, so do not modify it. A
/// value that cannot be deserialized as <typeparamref name="T"/> is logged, and treated as missing.</para>
/// <para>After this node has left the group, the map keeps its last values and cannot be written.</para>
/// </remarks>
public interface ISharedValues<T>
{
    /// <summary>Gets a value indicating whether this node has received a full copy. Until then, values may be missing
    /// or outdated.</summary>
    /// <value>Also false while the group has more values than a member accepts, and after leaving the group.</value>
    bool IsComplete { get; }

    /// <summary>Gets the values at this moment, in the order of their keys.</summary>
    /// <value>An immutable copy.</value>
    IReadOnlyDictionary<string, T> Entries { get; }

    /// <summary>Reads a value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value, if there is one.</param>
    /// <returns>Whether the key has a value.</returns>
    bool TryGetValue(string key, [MaybeNullWhen(false)] out T value);

    /// <summary>Reads a value, or returns a default.</summary>
    /// <param name="key">The key.</param>
    /// <param name="defaultValue">What to return if the key has no value.</param>
    /// <returns>The value, or <paramref name="defaultValue"/>.</returns>
    T GetValueOrDefault(string key, T defaultValue) => TryGetValue(key, out T? value) ? value : defaultValue;

    /// <summary>Sets a value on this node immediately, and sends it to the other members.</summary>
    /// <param name="key">The key, 1 to 256 bytes in UTF-8.</param>
    /// <param name="value">The value, at most 32 KiB of JSON.</param>
    /// <param name="cancellationToken">Cancels waiting. The value may still be set.</param>
    /// <returns>Whether the value was copied to another member and stored on disk. The call waits at most 2 seconds for
    /// these acknowledgements, and does not wait for one that no member can provide.</returns>
    /// <exception cref="ArgumentException">The key or the value is missing or too large.</exception>
    /// <exception cref="NotSupportedException">Readers would not get the whole value. It is not set.</exception>
    /// <exception cref="ValuesFullException">The group has reached its limit for shared values.</exception>
    /// <exception cref="InvalidOperationException">This node has left the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<WriteResult> SetAsync(string key, T value, CancellationToken cancellationToken = default);

    /// <summary>Removes a value on this node immediately, and then on the other members. The key need not exist on this
    /// node.</summary>
    /// <param name="key">The key, 1 to 256 bytes in UTF-8.</param>
    /// <param name="cancellationToken">Cancels waiting. The value may still be removed.</param>
    /// <returns>Whether the removal was copied and stored, as for <see cref="SetAsync"/>.</returns>
    /// <exception cref="ArgumentException">The key is missing or too large.</exception>
    /// <exception cref="InvalidOperationException">This node has left the group.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    ValueTask<WriteResult> RemoveAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Streams the current values, and then each change.</summary>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <returns>The changes. If you consume the stream slowly, you may skip changes, but you always get the latest
    /// change of each key. The stream ends when this node leaves the group or shuts down.</returns>
    IAsyncEnumerable<ValueChange<T>> WatchAsync(CancellationToken cancellationToken = default);
}
