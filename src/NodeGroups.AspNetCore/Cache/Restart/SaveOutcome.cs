namespace NodeGroups.Caching;

/// <summary>What has become of the entries of an instance with <c>KeepOnDiskFor</c> in its shutdown.</summary>
internal enum SaveOutcome
{
    /// <summary>Another instance has confirmed all entries.</summary>
    HandedOver,

    /// <summary>This instance was the last, and has saved them.</summary>
    Saved,

    /// <summary>Another instance has a file in the folder, but has not confirmed them.</summary>
    PeerIsSilent,

    /// <summary>The file of this instance is gone, so those of others may be, too.</summary>
    FolderWasEmptied,

    /// <summary>This instance has started without the folder's lock, so it must not save.</summary>
    StartedWithoutLock,

    /// <summary>An instance without a file still runs.</summary>
    PeerLacksOption,
}
