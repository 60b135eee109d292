namespace NodeGroups.Protocol.Calls;

/// <summary>A fast dictionary for keys that are mostly consecutive numbers, such as call numbers.</summary>
/// <remarks>The low bits of a key are the index of a slot in an array, so most lookups need no hashing. An item whose
/// slot is taken goes into an ordinary dictionary.</remarks>
/// <typeparam name="T">The items.</typeparam>
internal sealed class NumberTable<T>
    where T : class
{
    private const int FewPlaces = 16;

    /// <summary>The maximum number of slots that an empty table keeps.</summary>
    private const int KeptPlaces = 1024;

    private (ulong Number, T? Item)[] _places = new (ulong, T?)[FewPlaces];
    private Dictionary<ulong, T>? _others;

    public int Count { get; private set; }

    /// <summary>Adds an item whose number is not in the table.</summary>
    public void Add(ulong number, T item)
    {
        if (Count++ >= _places.Length / 2)
        {
            Grow();
        }

        ref (ulong Number, T? Item) place = ref PlaceOf(number);
        if (place.Item is null)
        {
            place = (number, item);
        }
        else
        {
            (_others ??= []).Add(number, item);
        }
    }

    /// <summary>Finds an item; null if it is not in the table.</summary>
    public T? Find(ulong number)
    {
        ref (ulong Number, T? Item) place = ref PlaceOf(number);
        return place.Item is not null && place.Number == number ? place.Item : _others?.GetValueOrDefault(number);
    }

    /// <summary>Removes an item if it is in the table.</summary>
    public void Remove(ulong number)
    {
        ref (ulong Number, T? Item) place = ref PlaceOf(number);
        if (place.Item is not null && place.Number == number)
        {
            place = default;
        }
        else if (_others?.Remove(number) != true)
        {
            return;
        }

        if (--Count == 0 && _places.Length > KeptPlaces)
        {
            _places = new (ulong, T?)[FewPlaces];
        }
    }

    /// <summary>Copies the items in the order of their numbers.</summary>
    public T[] ToOrderedArray() =>
    [
        .. _places.Where(static place => place.Item is not null)
            .Concat((_others ?? []).Select(static other => (Number: other.Key, Item: (T?)other.Value)))
            .OrderBy(static place => place.Number)
            .Select(static place => place.Item!),
    ];

    private ref (ulong Number, T? Item) PlaceOf(ulong number) => ref _places[(int)number & (_places.Length - 1)];

    private void Grow()
    {
        (ulong Number, T? Item)[] places = _places;
        _places = new (ulong, T?)[places.Length * 2];
        foreach ((ulong Number, T? Item) place in places)
        {
            if (place.Item is not null)
            {
                PlaceOf(place.Number) = place;
            }
        }
    }
}
