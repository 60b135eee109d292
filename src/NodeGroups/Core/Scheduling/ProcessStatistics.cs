namespace NodeGroups.Runtime;

/// <summary>The process id and heap size that a node reports in its status.</summary>
internal readonly record struct ProcessStatistics(int ProcessId, long HeapUsedBytes, long HeapTotalBytes);
