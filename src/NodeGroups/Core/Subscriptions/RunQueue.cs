namespace NodeGroups.Runtime;

/// <summary>The queue of unread messages and message batches (runs) in one subscription's <see cref="RumorBuffer"/>,
/// stored as a section of a shared linked list. The buffer's lock guards it.</summary>
/// <remarks>All subscriptions of a topic receive the same runs in the same order, so their queues share the links. A
/// waiting message thus takes its memory once, however many subscriptions have yet to read it.</remarks>
internal sealed class RunQueue
{
    private Link? _head;
    private Link? _tail;

    public IEnumerable<BufferedRun> Runs
    {
        get
        {
            for (Link? link = _head; link is not null; link = link == _tail ? null : link.Next)
            {
                yield return link.Run;
            }
        }
    }

    /// <param name="run">The run.</param>
    /// <param name="link">Its link in the other queues of the topic; null if this queue is the first that needs
    /// one.</param>
    public void Enqueue(in BufferedRun run, ref Link? link)
    {
        link ??= new Link(run);
        _tail?.Next = link;
        _head ??= link;
        _tail = link;
    }

    /// <returns>The oldest run; an empty one if none waits.</returns>
    public BufferedRun Dequeue()
    {
        if (_head is not { } oldest)
        {
            return default;
        }

        if (oldest == _tail)
        {
            _head = _tail = null;
        }
        else
        {
            _head = oldest.Next;
        }

        // A dead link in an old generation would keep all later ones alive in the young generations.
        if (!oldest.Run.IsShared)
        {
            oldest.Next = null;
        }

        return oldest.Run;
    }

    internal sealed class Link(BufferedRun run)
    {
        public BufferedRun Run { get; } = run;

        public Link? Next { get; set; }
    }
}
