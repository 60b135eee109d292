using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Matches joining members with members that were suspected, failed or left, to determine which failed members
/// have not been replaced. Not thread-safe.</summary>
/// <remarks>A restarted instance has a new id, so ids cannot show that it replaces a failed member. Instead, each
/// missing member leaves a vacancy. A joining member fills one vacancy: the one with its address, or else one with its
/// name. So a failure counts until as many members with that name are present as before. The successor may join before
/// the failure is detected.</remarks>
/// <param name="time">The node's clock.</param>
/// <param name="detectionTime">How long it can take to notice that a member has ended.</param>
internal sealed class MemberPlaces(TimeProvider time, TimeSpan detectionTime)
{
    private const int PlaceLimit = ProtocolLimits.Members;
    private const int ArrivalLimit = 100;

    /// <summary>How long a failed member counts if it is not replaced.</summary>
    private static readonly TimeSpan s_lossMemory = TimeSpan.FromHours(1);

    /// <summary>How long the vacancy of a member that left is kept for its successor, as in a rolling
    /// restart.</summary>
    private static readonly TimeSpan s_restartTime = TimeSpan.FromMinutes(5);

    private readonly Dictionary<NodeId, Place> _places = [];
    private readonly Dictionary<NodeAddress, NodeId> _holders = [];

    /// <summary>The latest members that filled no vacancy. Their predecessors' failures may not have been detected
    /// yet.</summary>
    private readonly List<(Member Member, long At)> _arrivals = [];

    /// <summary>Why a member is missing. Vacancies with the same name are filled in this order.</summary>
    private enum PlaceKind
    {
        Left,
        Failed,
        Silent,
    }

    /// <summary>Gets the failed members that have not been replaced, the oldest first.</summary>
    public IReadOnlyList<MemberLoss> Losses
    {
        get
        {
            Forget();
            return
            [
                .. _places.Values.Where(static place => place.Kind == PlaceKind.Failed)
                    .OrderBy(static place => place.At)
                    .Select(static place => new MemberLoss(place.Member, place.Cause, place.At)),
            ];
        }
    }

    public void OnJoined(Member member)
    {
        bool isReplacing = _holders.ContainsKey(member.Address);
        _holders[member.Address] = member.Id;
        if (!isReplacing) // Otherwise, it replaces a member whose end is not yet known.
        {
            TakePlace(member);
        }
    }

    /// <summary>Records that a member does not answer.</summary>
    /// <param name="member">The member.</param>
    /// <param name="since">Since when it was present.</param>
    public void OnSilent(Member member, long since)
    {
        if (!_places.ContainsKey(member.Id))
        {
            bool isTaken = TakeArrival(member, since);
            Add(new Place(member, PlaceKind.Silent, time.GetTimestamp(), string.Empty) { IsTaken = isTaken });
        }
    }

    public void OnReturned(Member member)
    {
        _holders[member.Address] = member.Id;
        if (!_places.Remove(member.Id))
        {
            TakePlace(member); // Another member has filled this member's vacancy.
        }
    }

    /// <summary>Records that a member failed.</summary>
    /// <param name="member">The member.</param>
    /// <param name="since">Since when it was present.</param>
    /// <param name="cause">Why it was declared dead.</param>
    public void OnFailed(Member member, long since, string cause)
    {
        bool isTaken = _places.Remove(member.Id, out Place? place) ? place.IsTaken : TakeArrival(member, since);
        if (!IsReplaced(member) && !isTaken)
        {
            Add(new Place(member, PlaceKind.Failed, time.GetTimestamp(), cause));
        }
    }

    public void OnLeft(Member member)
    {
        _places.Remove(member.Id);
        if (!IsReplaced(member))
        {
            Add(new Place(member, PlaceKind.Left, time.GetTimestamp(), string.Empty));
        }
    }

    private void TakePlace(Member member)
    {
        Forget();
        Place? place = _places.Count == 0 ? null : FindPlace(member);
        if (place is null)
        {
            if (_arrivals.Count == ArrivalLimit)
            {
                _arrivals.RemoveAt(0);
            }

            _arrivals.Add((member, time.GetTimestamp()));
        }
        else if (place.Kind == PlaceKind.Silent)
        {
            place.IsTaken = true;
        }
        else
        {
            _places.Remove(place.Member.Id);
        }
    }

    private Place? FindPlace(Member member) =>
        _places.Values.FirstOrDefault(place => place.Member.Address == member.Address)
        ?? _places.Values.Where(place => !place.IsTaken && place.Member.Name == member.Name)
            .MinBy(static place => (place.Kind, place.At));

    private void Add(Place place)
    {
        if (_places.Count < PlaceLimit)
        {
            _places.Add(place.Member.Id, place);
        }
    }

    /// <summary>Returns whether another member has the address of one that has ended.</summary>
    private bool IsReplaced(Member member)
    {
        if (_holders.GetValueOrDefault(member.Address) == member.Id)
        {
            _holders.Remove(member.Address);
        }

        return _holders.ContainsKey(member.Address);
    }

    /// <summary>Finds and removes a successor with the same name that joined just before this member went missing.
    /// Members that started together do not replace each other.</summary>
    private bool TakeArrival(Member member, long since)
    {
        int index = _arrivals.FindIndex(arrival => arrival.Member.Name == member.Name
            && time.GetElapsedTime(arrival.At) <= detectionTime
            && time.GetElapsedTime(since, arrival.At) > detectionTime);
        if (index >= 0)
        {
            _arrivals.RemoveAt(index);
        }

        return index >= 0;
    }

    private void Forget()
    {
        foreach (Place place in _places.Values)
        {
            if (place.Kind != PlaceKind.Silent
                && time.GetElapsedTime(place.At) > (place.Kind == PlaceKind.Left ? s_restartTime : s_lossMemory))
            {
                _places.Remove(place.Member.Id);
            }
        }
    }

    private sealed record Place(Member Member, PlaceKind Kind, long At, string Cause)
    {
        /// <summary>Gets or sets whether a successor joined while the member was silent.</summary>
        public bool IsTaken { get; set; }
    }
}

/// <summary>A member that failed and has no successor.</summary>
/// <param name="Member">The member.</param>
/// <param name="Cause">Why it was declared dead.</param>
/// <param name="At">When it was declared dead, as a timestamp of the node's clock.</param>
internal readonly record struct MemberLoss(Member Member, string Cause, long At);
