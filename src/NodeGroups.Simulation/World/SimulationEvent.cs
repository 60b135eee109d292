using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>One entry of the event queue.</summary>
/// <param name="Ticks">The virtual time in ticks of 100 nanoseconds.</param>
/// <param name="Kind">The kind of event.</param>
/// <param name="Life">The process that a deadline or signal belongs to; else null.</param>
/// <param name="Data">A <see cref="FrameInFlight"/>, a <see cref="ReportPeerSignal"/> or an
/// <see cref="Action"/>.</param>
internal readonly record struct SimulationEvent(long Ticks, EventKind Kind, SimulatedProcess? Life, object? Data);
