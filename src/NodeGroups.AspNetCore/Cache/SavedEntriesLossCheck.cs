namespace NodeGroups.Caching;

/// <summary>
/// Determines at startup, from the files that saving leaves in the seeds folder, whether the distributed
/// cache's previous entries were lost, and why. The result is only logged.
/// </summary>
/// <remarks>The instance that deletes saved entries reports their loss. Any other loss is reported only by instances
/// that found no instance already running.</remarks>
internal sealed class SavedEntriesLossCheck(SavedFiles files, InstanceFiles instances)
{
    private const string Crashed =
        "An instance ended without handing over its entries, or is not responding. If it was killed during shutdown, "
        + "set the platform's grace period to 10 seconds more than the host's ShutdownTimeout. The setting is "
        + "stop_grace_period in Docker Compose, and terminationGracePeriodSeconds in Kubernetes.";

    /// <summary>Gets or sets the files that the folder had when the lock was acquired.</summary>
    public IReadOnlyList<string> Found { get; set; } = [];

    /// <summary>Gets or sets the found files that no instance held.</summary>
    public IReadOnlyList<string> Unlocked { get; set; } = [];

    /// <summary>Gets or sets why the saved entries could not be read.</summary>
    public Exception? ReadError { get; set; }

    /// <summary>Gets or sets whether the folder had saved entries while this instance held the lock.</summary>
    public bool WereSaved { get; set; }

    /// <summary>Gets or sets whether this instance has deleted saved entries.</summary>
    public bool HasDiscarded { get; set; }

    private string Overlapped =>
        "Another instance started at the same time. Either that instance runs without KeepOnDiskFor, or file locks in "
        + $"{files.Folder} do not work across machines, as on an SMB share.";

    /// <param name="replica">The cache, which has its first copy, but not from the disk.</param>
    /// <param name="obstacle">Why startup under the folder lock failed; null if it did not.</param>
    /// <returns>The reason; null if nothing is lost, or if another instance reports it.</returns>
    public async Task<string?> FindReasonAsync(CacheReplica replica, string? obstacle)
    {
        if (replica.HasMetOlder && !HasDiscarded)
        {
            return null;
        }

        // Another instance that deletes the file also makes the reading fail.
        if ((obstacle ?? (HasDiscarded ? ReadError?.Message : null)) is { } reason)
        {
            return reason;
        }

        if (files.HasVeto && Found.Contains(files.SavedMarker))
        {
            return files.VetoReason;
        }

        if (await IsInstanceMissingAsync(replica).ConfigureAwait(false))
        {
            return Crashed;
        }

        if (replica.HasMetOthers && (HasDiscarded || WereSaved))
        {
            return Overlapped;
        }

        if (Found.Contains(files.SavedMarker) && !Found.Any(InstanceFiles.IsOfInstance))
        {
            return "After the entries were saved, an instance ran without KeepOnDiskFor, or without the file lock in "
                + "the seeds folder.";
        }

        return HasDiscarded ? $"{files.Folder} was emptied after the entries were saved." : null;
    }

    /// <summary>Returns whether an instance has left its file behind, and is not among those that start now.</summary>
    private async Task<bool> IsInstanceMissingAsync(CacheReplica replica)
    {
        IEnumerable<string> others = Found.Where(InstanceFiles.IsOfInstance);
        if (!replica.HasMetOthers)
        {
            return others.Any();
        }

        IEnumerable<string> members = replica.Node.Groups.Running.View.Members.Select(one => instances.PathOf(one.Id));
        string[] absent = [.. others.Except(members)];
        try
        {
            // An instance that has just handed its entries over has deleted its own file.
            return absent.Intersect(Unlocked).Any()
                || (absent.Length > 0 && absent.Intersect(await instances.ListAsync().ConfigureAwait(false)).Any());
        }
        catch (Exception exception) when (DiskTimeouts.IsProblem(exception))
        {
            return true;
        }
    }
}
