using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Testing;

/// <summary>An in-memory file that all hosts of a test cluster share, such as a file in the seeds folder.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The stream holds nothing to release.")]
internal sealed class SharedFile
{
    public MemoryStream Content { get; } = new();

    public DateTimeOffset Written { get; set; }

    /// <summary>Gets or sets the process that has locked it. The lock ends with that process.</summary>
    public DiskAccess? LockedBy { get; set; }
}
