namespace NodeGroups.Caching;

/// <summary>The cache of this instance, as a <see cref="NoticeListener"/> changes it.</summary>
internal interface ILocalCache
{
    /// <summary>Reports that notices can arrive from now on.</summary>
    ValueTask OnConnectedAsync();

    /// <summary>Applies a notice, without publishing. Calls start in order, but may overlap.</summary>
    /// <returns>False if the notice is damaged or unknown.</returns>
    ValueTask<bool> ApplyAsync(Notice notice);

    /// <summary>Invalidates all entries, without publishing.</summary>
    ValueTask ClearAsync();
}
