namespace NodeGroups.Harness;

/// <summary>Thrown for invalid arguments, with a message for the user.</summary>
public sealed class UsageException(string message) : Exception(message);
