namespace NodeGroups.Runtime;

/// <summary>Specifies when, and on which thread, an idle <see cref="Mailbox{T}"/> processes a posted item.</summary>
internal enum ReadScheduling
{
    /// <summary>At once, on the posting thread. This is fastest for a single item.</summary>
    Now,

    /// <summary>Soon, on the thread pool, together with what is posted meanwhile: cheaper for many items.</summary>
    Soon,

    /// <summary>When the poster flushes, which it must do before it waits for anything.</summary>
    AtFlush,
}
