namespace NodeGroups.Runtime;

/// <summary>When an item of a <see cref="Mailbox{T}"/> is read if the reader is idle.</summary>
internal enum ReadTime
{
    /// <summary>At once, by the poster: the shortest route for a single item.</summary>
    Now,

    /// <summary>Soon, on the thread pool, together with what is posted meanwhile: cheaper for many items.</summary>
    Soon,

    /// <summary>When the poster flushes, which it must do before it waits for anything.</summary>
    AtFlush,
}
