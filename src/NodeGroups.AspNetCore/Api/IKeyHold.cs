namespace NodeGroups;

/// <summary>Keeps a key on this instance until it is disposed. Get one from
/// <see cref="IHolders.TryHoldAsync"/>. Thread-safe.</summary>
public interface IKeyHold : IDisposable
{
    /// <summary>Gets a token that is cancelled when this instance has lost the key. Stop working on the key then, and
    /// discard its state.</summary>
    /// <remarks>That happens if another instance has taken the key during a network partition or a freeze, and when the
    /// host's <c>ShutdownTimeout</c> expires.</remarks>
    CancellationToken Lost { get; }
}
