namespace NodeGroups.Trials;

/// <summary>A stress case saw what must not happen; the message says what.</summary>
internal sealed class StressFailedException(string message) : Exception(message);
