using Microsoft.Extensions.Logging;

namespace NodeGroups.Processes;

/// <summary>A log entry that a child sends to its parent.</summary>
/// <param name="EventId">The ID of the child's log event.</param>
/// <param name="Level">The level, from <see cref="LogLevel.Information"/> up.</param>
/// <param name="Text">The formatted message.</param>
/// <param name="Exception">The exception with its stack trace; null if the entry has none.</param>
internal sealed record ChildLogEntry(int EventId, LogLevel Level, string Text, string? Exception);
