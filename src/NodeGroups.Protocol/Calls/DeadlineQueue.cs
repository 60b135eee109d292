namespace NodeGroups.Protocol.Calls;

/// <summary>The base class for the items of a <see cref="DeadlineQueue{T}"/>. It holds the list links, which only the
/// queue sets.</summary>
internal abstract class QueuedDeadline<T> : DeadlineItem
    where T : QueuedDeadline<T>
{
    /// <summary>Whether the item is in the list, not in the heap.</summary>
    public bool IsListed { get; set; }

    public T? Previous { get; set; }

    public T? Next { get; set; }
}

/// <summary>A priority queue for the deadlines of calls.</summary>
/// <remarks>
/// Most calls have the same timeout, so their deadlines arrive in ascending order. Such items go into a linked list,
/// where adding and removing take constant time. Only an item that is due before the end of the list goes into a heap.
/// </remarks>
/// <typeparam name="T">The items.</typeparam>
internal sealed class DeadlineQueue<T>
    where T : QueuedDeadline<T>
{
    private readonly DeadlineHeap<T> _heap = new();
    private T? _first;
    private T? _last;

    public int Count { get; private set; }

    /// <summary>The earliest deadline; never if the queue is empty.</summary>
    public MonotonicTime Next => MonotonicTime.Min(_heap.Next, _first?.Deadline ?? MonotonicTime.Never);

    public void Add(T item)
    {
        Count++;
        item.IsListed = _last is null || item.Deadline >= _last.Deadline;
        if (!item.IsListed)
        {
            _heap.Add(item);
            return;
        }

        item.Previous = _last;
        if (_last is null)
        {
            _first = item;
        }
        else
        {
            _last.Next = item;
        }

        _last = item;
    }

    /// <summary>Removes an item, which must be in the queue.</summary>
    public void Remove(T item)
    {
        Count--;
        if (!item.IsListed)
        {
            _heap.Remove(item);
            return;
        }

        if (item.Previous is null)
        {
            _first = item.Next;
        }
        else
        {
            item.Previous.Next = item.Next;
        }

        if (item.Next is null)
        {
            _last = item.Previous;
        }
        else
        {
            item.Next.Previous = item.Previous;
        }

        item.Previous = null;
        item.Next = null;
    }

    /// <summary>Returns the earliest item if its deadline has passed; otherwise null. The item stays.</summary>
    public T? FindDue(MonotonicTime now)
    {
        T? earliest = _first is not null && _first.Deadline <= _heap.Next ? _first : _heap.First;
        return earliest?.Deadline <= now ? earliest : null;
    }
}
