using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// The invariant that every sent message decodes to the same type and receiver, and encodes to the same bytes again.
/// </summary>
internal sealed class CodecRoundTrip : IInvariant
{
    public string Name => "codec round trip";

    public string? Observe(Observation observation)
    {
        if (observation is not MessageSent sent)
        {
            return null;
        }

        CodecOutcome codec = sent.Codec;
        if (codec.Error != DecodeError.None || codec.Message is null)
        {
            return $"A {sent.Message.GetType().Name} of {sent.From} cannot be read: {codec.Error}.";
        }

        return codec.IsSame && codec.Meant == sent.To.Id && codec.Message.GetType() == sent.Message.GetType()
            ? null
            : $"A {sent.Message.GetType().Name} of {sent.From} is read as something else.";
    }
}
