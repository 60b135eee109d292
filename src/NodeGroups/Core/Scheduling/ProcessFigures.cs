namespace NodeGroups.Runtime;

/// <summary>What a node's status shows of its process.</summary>
internal readonly record struct ProcessFigures(int ProcessId, long HeapUsedBytes, long HeapTotalBytes);
