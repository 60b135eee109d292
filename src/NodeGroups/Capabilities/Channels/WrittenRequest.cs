namespace NodeGroups.Channels;

/// <summary>A channel request that is ready for its call.</summary>
internal readonly struct WrittenRequest(ChannelRequest request, int measuredBytes = 0)
{
    /// <summary>Gets the request without its body, whose memory belongs to the queue.</summary>
    public ChannelRequest Request { get; } = request.Body.IsEmpty ? request : request with { Body = default };

    /// <summary>Gets the whole request in a pooled array, which the caller returns.</summary>
    public ArraySegment<byte> Bytes { get; } = ChannelMethods.WritePooled(request);

    /// <inheritdoc cref="LinkCall.MeasuredBytes"/>
    public int MeasuredBytes => measuredBytes;
}
