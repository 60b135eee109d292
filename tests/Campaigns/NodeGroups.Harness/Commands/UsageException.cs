namespace NodeGroups.Experiments;

/// <summary>Thrown for invalid arguments, with a message for the user.</summary>
internal sealed class UsageException(string message) : Exception(message);
