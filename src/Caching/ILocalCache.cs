namespace NodeGroups.Caching;

/// <summary>The cache of this instance, as a <see cref="NoticeListener"/> changes it.</summary>
/// <remarks>No method may change the second level: the publisher of a notice has done that, and all instances share it.
/// Only a fill that is known to be overtaken takes back its own write.</remarks>
internal interface ILocalCache
{
    /// <summary>Reports that notices can arrive from now on.</summary>
    ValueTask OnConnectedAsync();

    /// <summary>Applies a notice, without publishing. Calls start in order, but may overlap.</summary>
    /// <returns>False if the notice is damaged or unknown.</returns>
    ValueTask<bool> ApplyAsync(Notice notice);

    /// <summary>Invalidates all entries in memory, without publishing.</summary>
    ValueTask ClearAsync();
}
