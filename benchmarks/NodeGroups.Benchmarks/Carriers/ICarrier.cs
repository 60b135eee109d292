namespace NodeGroups.Benchmarks.Carriers;

/// <summary>The systems that can carry a message to all other participants.</summary>
internal enum CarrierKind
{
    Auto,
    Broadcast,
    Channel,
    Redis,
    Nats,
    Stream,
}

/// <summary>One participant's end of a system that is measured. It lasts as long as its process.</summary>
internal interface ICarrier
{
    /// <summary>Waits until messages can reach all participants.</summary>
    /// <param name="participants">Their number, with this one.</param>
    /// <param name="receive">Takes the messages, one at a time; null for the sender.</param>
    Task OpenAsync(int participants, Action<ReadOnlyMemory<byte>>? receive);

    /// <summary>Sends a message, without waiting for an answer.</summary>
    ValueTask SendAsync(byte[] message);
}
