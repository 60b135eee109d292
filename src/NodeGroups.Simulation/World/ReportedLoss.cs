using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>Consecutive rumors of one origin that a simulated node reported as lost.</summary>
/// <param name="First">The first of them.</param>
/// <param name="Count">Their number; at least 1.</param>
/// <param name="At">The virtual time of the report.</param>
/// <param name="Receiver">The process that will never deliver them.</param>
public sealed record ReportedLoss(RumorId First, long Count, MonotonicTime At, NodeId Receiver);
