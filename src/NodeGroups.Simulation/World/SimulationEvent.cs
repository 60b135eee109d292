using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>One pending event in the simulation's <see cref="EventQueue"/>.</summary>
/// <param name="Ticks">The virtual time in ticks of 100 nanoseconds.</param>
/// <param name="Kind">The kind of event.</param>
/// <param name="Life">The process that a deadline, a signal or queued work belongs to; else null.</param>
/// <param name="Data">A <see cref="FrameInFlight"/>, a <see cref="ReportPeerSignal"/>, an <see cref="Action"/> or
/// null.</param>
internal readonly record struct SimulationEvent(long Ticks, EventKind Kind, SimulatedProcess? Life, object? Data);
