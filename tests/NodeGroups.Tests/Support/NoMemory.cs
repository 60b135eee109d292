namespace NodeGroups.Tests;

/// <summary>The exception of a moment without memory.</summary>
internal static class NoMemory
{
    /// <summary>Creates the subclass that code other than the runtime may throw.</summary>
    public static OutOfMemoryException Create() => new InsufficientMemoryException();
}
