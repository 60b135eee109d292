using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Matches joining members with members that were suspected, failed or left, to determine which failed members
/// have not been replaced. Not thread-safe.</summary>
/// <remarks>
/// A restarted instance has a new id, so ids cannot show that it replaces a failed member. Instead, each missing member
/// leaves a vacancy. A joining member fills the vacancy with its address, or else one vacancy with its name.
/// <para>A failed member counts as lost until its vacancy is filled, but for at most an hour. Its successor may also
/// join shortly before the failure is detected.</para>
/// </remarks>
/// <param name="time">The node's clock.</param>
/// <param name="detectionTime">How long it can take to notice that a member has ended.</param>
internal sealed class MemberVacancies(TimeProvider time, TimeSpan detectionTime)
{
    private const int VacancyLimit = ProtocolLimits.Members;
    private const int ArrivalLimit = 100;

    /// <summary>How long a failed member counts if it is not replaced.</summary>
    private static readonly TimeSpan s_failedRetention = TimeSpan.FromHours(1);

    /// <summary>How long the vacancy of a member that left is kept for its successor, as in a rolling
    /// restart.</summary>
    private static readonly TimeSpan s_leftRetention = TimeSpan.FromMinutes(5);

    private readonly Dictionary<NodeId, Vacancy> _vacancies = [];
    private readonly Dictionary<NodeAddress, NodeId> _memberByAddress = [];

    /// <summary>The latest members that filled no vacancy. Their predecessors' failures may not have been detected
    /// yet.</summary>
    private readonly List<(Member Member, long At)> _arrivals = [];

    /// <summary>Why a member is missing. Vacancies with the same name are filled in this order.</summary>
    private enum VacancyKind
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
            RemoveExpired();
            return
            [
                .. _vacancies.Values.Where(static vacancy => vacancy.Kind == VacancyKind.Failed)
                    .OrderBy(static vacancy => vacancy.At)
                    .Select(static vacancy => new MemberLoss(vacancy.Member, vacancy.Cause, vacancy.At)),
            ];
        }
    }

    public void OnJoined(Member member)
    {
        bool isReplacing = _memberByAddress.ContainsKey(member.Address);
        _memberByAddress[member.Address] = member.Id;
        if (!isReplacing) // Otherwise, it replaces a member whose end is not yet known.
        {
            FillVacancy(member);
        }
    }

    /// <summary>Records that a member does not answer.</summary>
    /// <param name="member">The member.</param>
    /// <param name="since">Since when it was present.</param>
    public void OnSilent(Member member, long since)
    {
        if (!_vacancies.ContainsKey(member.Id))
        {
            bool isFilled = TakeArrival(member, since);
            Add(new Vacancy(member, VacancyKind.Silent, time.GetTimestamp(), string.Empty) { IsFilled = isFilled });
        }
    }

    public void OnReturned(Member member)
    {
        _memberByAddress[member.Address] = member.Id;
        if (!_vacancies.Remove(member.Id))
        {
            FillVacancy(member); // Another member has filled this member's vacancy.
        }
    }

    /// <summary>Records that a member failed.</summary>
    /// <param name="member">The member.</param>
    /// <param name="since">Since when it was present.</param>
    /// <param name="cause">Why it was declared dead.</param>
    public void OnFailed(Member member, long since, string cause)
    {
        bool isFilled =
            _vacancies.Remove(member.Id, out Vacancy? vacancy) ? vacancy.IsFilled : TakeArrival(member, since);
        if (!IsReplaced(member) && !isFilled)
        {
            Add(new Vacancy(member, VacancyKind.Failed, time.GetTimestamp(), cause));
        }
    }

    public void OnLeft(Member member)
    {
        _vacancies.Remove(member.Id);
        if (!IsReplaced(member))
        {
            Add(new Vacancy(member, VacancyKind.Left, time.GetTimestamp(), string.Empty));
        }
    }

    private void FillVacancy(Member member)
    {
        RemoveExpired();
        Vacancy? vacancy = _vacancies.Count == 0 ? null : FindVacancy(member);
        if (vacancy is null)
        {
            if (_arrivals.Count == ArrivalLimit)
            {
                _arrivals.RemoveAt(0);
            }

            _arrivals.Add((member, time.GetTimestamp()));
        }
        else if (vacancy.Kind == VacancyKind.Silent)
        {
            vacancy.IsFilled = true;
        }
        else
        {
            _vacancies.Remove(vacancy.Member.Id);
        }
    }

    private Vacancy? FindVacancy(Member member) =>
        _vacancies.Values.FirstOrDefault(vacancy => vacancy.Member.Address == member.Address)
        ?? _vacancies.Values.Where(vacancy => !vacancy.IsFilled && vacancy.Member.Name == member.Name)
            .MinBy(static vacancy => (vacancy.Kind, vacancy.At));

    private void Add(Vacancy vacancy)
    {
        if (_vacancies.Count < VacancyLimit)
        {
            _vacancies.Add(vacancy.Member.Id, vacancy);
        }
    }

    /// <summary>Returns whether another member has the address of one that has ended.</summary>
    private bool IsReplaced(Member member)
    {
        if (_memberByAddress.GetValueOrDefault(member.Address) == member.Id)
        {
            _memberByAddress.Remove(member.Address);
        }

        return _memberByAddress.ContainsKey(member.Address);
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

    private void RemoveExpired()
    {
        foreach (Vacancy vacancy in _vacancies.Values)
        {
            if (vacancy.Kind != VacancyKind.Silent
                && time.GetElapsedTime(vacancy.At)
                    > (vacancy.Kind == VacancyKind.Left ? s_leftRetention : s_failedRetention))
            {
                _vacancies.Remove(vacancy.Member.Id);
            }
        }
    }

    private sealed record Vacancy(Member Member, VacancyKind Kind, long At, string Cause)
    {
        /// <summary>Gets or sets whether a successor joined while the member was silent.</summary>
        public bool IsFilled { get; set; }
    }
}

/// <summary>A member that failed and has no successor.</summary>
/// <param name="Member">The member.</param>
/// <param name="Cause">Why it was declared dead.</param>
/// <param name="At">When it was declared dead, as a timestamp of the node's clock.</param>
internal readonly record struct MemberLoss(Member Member, string Cause, long At);
