namespace NodeGroups.Protocol.Calls;

/// <summary>
/// The base class of items in a <see cref="DeadlineHeap{T}"/>. An item stores its deadline and its index in the heap.
/// </summary>
internal abstract class DeadlineItem
{
    /// <summary>Gets or sets the deadline; set it only while the item is in no heap.</summary>
    public MonotonicTime Deadline { get; set; }

    /// <summary>Gets or sets the index in the heap; −1 while it is in none.</summary>
    public int HeapIndex { get; set; } = -1;
}

/// <summary>A binary heap ordered by deadline, from which any item can be removed.</summary>
/// <typeparam name="T">The item type.</typeparam>
/// <remarks>
/// Adding an item with the latest deadline takes one comparison. The order of equal deadlines depends only on the
/// preceding operations, so simulated runs are repeatable.
/// </remarks>
internal sealed class DeadlineHeap<T>
    where T : DeadlineItem
{
    private readonly List<T> _items = [];

    public int Count => _items.Count;

    /// <summary>Gets the earliest deadline; never if the heap is empty.</summary>
    public MonotonicTime Next => _items.Count == 0 ? MonotonicTime.Never : _items[0].Deadline;

    /// <summary>Gets the earliest item, or null.</summary>
    public T? First => _items.Count == 0 ? null : _items[0];

    public void Add(T item)
    {
        item.HeapIndex = _items.Count;
        _items.Add(item);
        SiftUp(item.HeapIndex);
    }

    /// <summary>Removes an item if it is in the heap.</summary>
    public void Remove(T item)
    {
        int index = item.HeapIndex;
        if (index < 0)
        {
            return;
        }

        int last = _items.Count - 1;
        T moved = _items[last];
        _items.RemoveAt(last);
        item.HeapIndex = -1;
        if (index == last)
        {
            return;
        }

        Place(index, moved);
        SiftUp(index);
        SiftDown(moved.HeapIndex);
    }

    /// <summary>Removes and returns the earliest item if its deadline has passed; otherwise returns null.</summary>
    public T? TakeDue(MonotonicTime now)
    {
        if (_items.Count == 0 || _items[0].Deadline > now)
        {
            return null;
        }

        T due = _items[0];
        Remove(due);
        return due;
    }

    private void Place(int index, T item)
    {
        _items[index] = item;
        item.HeapIndex = index;
    }

    private void SiftUp(int index)
    {
        T item = _items[index];
        while (index > 0)
        {
            int parent = (index - 1) / 2;
            if (_items[parent].Deadline <= item.Deadline)
            {
                break;
            }

            Place(index, _items[parent]);
            index = parent;
        }

        Place(index, item);
    }

    private void SiftDown(int index)
    {
        T item = _items[index];
        while (true)
        {
            int child = (2 * index) + 1;
            if (child >= _items.Count)
            {
                break;
            }

            if (child + 1 < _items.Count && _items[child + 1].Deadline < _items[child].Deadline)
            {
                child++;
            }

            if (item.Deadline <= _items[child].Deadline)
            {
                break;
            }

            Place(index, _items[child]);
            index = child;
        }

        Place(index, item);
    }
}
