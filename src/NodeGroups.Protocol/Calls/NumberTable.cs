namespace NodeGroups.Protocol.Calls;

/// <summary>A fast dictionary for keys that are mostly consecutive numbers, such as call numbers.</summary>
/// <remarks>The low bits of a key are the index of a slot in an array, so most lookups need no hashing. An item whose
/// slot is taken goes into an ordinary dictionary.</remarks>
/// <typeparam name="T">The items.</typeparam>
internal sealed class NumberTable<T>
    where T : class
{
    private const int InitialSlots = 16;

    /// <summary>The maximum number of slots that an empty table keeps.</summary>
    private const int KeptSlots = 1024;

    private (ulong Number, T? Item)[] _slots = new (ulong, T?)[InitialSlots];
    private Dictionary<ulong, T>? _overflow;

    public int Count { get; private set; }

    /// <summary>Adds an item whose number is not in the table.</summary>
    public void Add(ulong number, T item)
    {
        if (Count++ >= _slots.Length / 2)
        {
            Grow();
        }

        ref (ulong Number, T? Item) slot = ref SlotOf(number);
        if (slot.Item is null)
        {
            slot = (number, item);
        }
        else
        {
            (_overflow ??= []).Add(number, item);
        }
    }

    /// <summary>Finds an item; null if it is not in the table.</summary>
    public T? Find(ulong number)
    {
        ref (ulong Number, T? Item) slot = ref SlotOf(number);
        return slot.Item is not null && slot.Number == number ? slot.Item : _overflow?.GetValueOrDefault(number);
    }

    /// <summary>Removes an item if it is in the table.</summary>
    public void Remove(ulong number)
    {
        ref (ulong Number, T? Item) slot = ref SlotOf(number);
        if (slot.Item is not null && slot.Number == number)
        {
            slot = default;
        }
        else if (_overflow?.Remove(number) != true)
        {
            return;
        }

        if (--Count == 0 && _slots.Length > KeptSlots)
        {
            _slots = new (ulong, T?)[InitialSlots];
        }
    }

    /// <summary>Copies the items in the order of their numbers.</summary>
    public T[] ToOrderedArray() =>
    [
        .. _slots.Where(static slot => slot.Item is not null)
            .Concat((_overflow ?? []).Select(static other => (Number: other.Key, Item: (T?)other.Value)))
            .OrderBy(static slot => slot.Number)
            .Select(static slot => slot.Item!),
    ];

    private ref (ulong Number, T? Item) SlotOf(ulong number) => ref _slots[(int)number & (_slots.Length - 1)];

    private void Grow()
    {
        (ulong Number, T? Item)[] slots = _slots;
        _slots = new (ulong, T?)[slots.Length * 2];
        foreach ((ulong Number, T? Item) slot in slots)
        {
            if (slot.Item is not null)
            {
                SlotOf(slot.Number) = slot;
            }
        }
    }
}
