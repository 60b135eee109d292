namespace NodeGroups.Caching;

/// <summary>What happened to the cache entries when an instance that uses the disk shut down.</summary>
internal enum SaveOutcome
{
    /// <summary>Another instance has acknowledged all entries.</summary>
    HandedOver,

    /// <summary>This instance was the last, and has saved them.</summary>
    Saved,

    /// <summary>Another instance has a file in the folder, but has not acknowledged the entries.</summary>
    PeerIsSilent,

    /// <summary>This instance's file is gone, so the files of other instances may be gone too.</summary>
    FolderWasEmptied,

    /// <summary>This instance has started without the folder's lock, so it must not save.</summary>
    StartedWithoutLock,

    /// <summary>There were no entries to save.</summary>
    Empty,

    /// <summary>An instance without a file still runs.</summary>
    PeerLacksOption,

    /// <summary>An instance that cannot rely on the files has written the veto.</summary>
    Vetoed,
}
