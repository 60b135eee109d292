using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// The network of a gossip simulation (<see cref="EngineTrial"/>). It counts messages, and applies upload limits,
/// latency and loss.
/// </summary>
internal sealed class EngineNetwork
{
    private readonly EngineClock _clock;
    private readonly EngineGroup _group;
    private readonly LatencyTable _latency;
    private readonly uint _lossBits;
    private readonly bool _isRandom;
    private readonly int _live;
    private readonly long _payloadBytes;
    private readonly double _ticksPerByte;
    private readonly double[]? _uploadFree;
    private long _otherSends;
    private long _otherBytes;

    public EngineNetwork(SpreadOptions options, EngineClock clock, EngineGroup group)
    {
        _clock = clock;
        _group = group;
        _latency = new LatencyTable(options.Latency ?? SpreadLatency.Constant);
        LearnedLatency = _latency.Learned(options.Engine.MeanLatency);
        _lossBits = RoundKernel.LossBitsOf(options.Loss);
        _isRandom = _lossBits != 0 || !_latency.IsFixed;
        _live = options.Live;
        _payloadBytes = Sizes.Header + options.PayloadBytes;
        if (options.Engine.UploadBytesPerSecond is { } upload)
        {
            double units = 1 / (upload * options.Engine.MeanLatency.TotalSeconds);
            _ticksPerByte = units * LatencyTable.TicksPerUnit;
            _uploadFree = new double[options.Nodes];
        }
    }

    public static WireSizes Sizes => WireSizes.Usual;

    /// <summary>Gets the latency estimate that a long-running node would have.</summary>
    public LatencyEstimate LearnedLatency { get; }

    public void Reset()
    {
        Array.Clear(_uploadFree ?? []);
        _otherSends = 0;
        _otherBytes = 0;
    }

    /// <summary>Sends a payload that the sender has.</summary>
    public void SendPayload(int node, int target, RumorSlot slot)
    {
        slot.CountSend(node);
        slot.Bytes += _payloadBytes;
        ushort hops = (ushort)Math.Min(slot.Hops[node] + 1, ushort.MaxValue);
        Send(new NodeEvent(NodeEventKind.Payload, 0, hops, target, node, slot.Rumor, 0), _payloadBytes);
    }

    /// <summary>Sends a control message about a rumor, or about none.</summary>
    public void SendControl(in NodeEvent control, RumorSlot? slot)
    {
        if (slot is null)
        {
            CountOther(1, Sizes.Control);
        }
        else
        {
            slot.ControlSends++;
            slot.Bytes += Sizes.Control;
        }

        Send(control, Sizes.Control);
    }

    /// <summary>Counts messages that belong to no single rumor.</summary>
    public void CountOther(long sends, long bytes)
    {
        _otherSends += sends;
        _otherBytes += bytes;
    }

    /// <summary>Sends a message that is counted already.</summary>
    /// <returns>False if it is lost or its receiver is dead.</returns>
    public bool Send(in NodeEvent message, long bytes)
    {
        long departure = 0;
        if (_uploadFree is not null)
        {
            ref double free = ref _uploadFree[message.Source];
            free = Math.Max(free, _clock.Tick) + (bytes * _ticksPerByte);
            departure = (long)Math.Round(free - _clock.Tick);
        }

        if (message.Target >= _live)
        {
            return false;
        }

        // The lower half of the bits decides on the loss, the upper ones on the latency.
        ulong bits = _isRandom ? _group.Random.Next() : 0;
        if ((uint)bits < _lossBits)
        {
            return false;
        }

        _clock.Events.Add(departure + _latency.Draw(bits >> 48), message);
        return true;
    }

    /// <summary>Spreads the messages that belong to no single rumor evenly over all rumors.</summary>
    public void ShareOther(Span<SpreadTrial> results, SpreadEngineOptions options)
    {
        for (int i = 0; i < results.Length; i++)
        {
            int rumor = i + options.WarmUp;
            results[i] = results[i] with
            {
                ControlSends = results[i].ControlSends + Share(_otherSends, rumor),
                Bytes = results[i].Bytes + Share(_otherBytes, rumor),
            };
        }

        long Share(long all, long rumor) =>
            (long)((Int128)all * (rumor + 1) / options.Rumors) - (long)((Int128)all * rumor / options.Rumors);
    }
}
