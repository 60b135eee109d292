namespace NodeGroups.Campaign;

/// <summary>A cache of one process, as the campaign uses it. A value is the number of the moment when it was read
/// from the database.</summary>
internal interface ICheckedCache
{
    /// <summary>Returns the value that a read would find; null for a miss.</summary>
    long? Peek(string key);

    Task FillAsync(string key, string tag, Func<Task<long>> factory);

    Task SetAsync(string key, string tag, long value);

    Task RemoveAsync(string key);

    Task RemoveByTagAsync(string tag);

    Task ClearAsync();
}
