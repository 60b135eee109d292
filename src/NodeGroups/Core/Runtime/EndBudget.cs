using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Divides the time in which a node has to stop among the parts of its shutdown.</summary>
/// <param name="grace">The time for the whole shutdown; null for the usual limit of each part.</param>
/// <param name="hasChildren">Whether child nodes have to stop, which need most of the time.</param>
/// <param name="time">The clock.</param>
/// <param name="hurry">See <see cref="Hurry"/>.</param>
internal sealed class EndBudget(TimeSpan? grace, bool hasChildren, TimeProvider time, CancellationToken hurry = default)
{
    private TimeSpan? _grace = grace;
    private bool _hasChildren = hasChildren;
    private long _started = time.GetTimestamp();

    public TimeProvider Time => time;

    /// <summary>Gets the token that ends each wait which has no usual limit, such as that of an application's host. If it
    /// can be cancelled, running handlers and ending services have until then.</summary>
    public CancellationToken Hurry => hurry;

    /// <summary>Gets how much longer values and receipts may take while members still advance, as on a slow
    /// link.</summary>
    public TimeSpan Overtime => _grace is null ? TimeSpan.FromMinutes(5) : TimeSpan.Zero;

    private TimeSpan? GraceLeft => _grace is { } whole ? TimeSpan.Max(whole - time.GetElapsedTime(_started), TimeSpan.Zero) : null;

    /// <summary>Returns how long a part may take from now on; null if there is no grace for the whole, and the part has
    /// a limit of its own.</summary>
    public TimeSpan? Left(EndPart part)
    {
        TimeSpan? usual = Usual(part);
        if (_grace is not { } whole)
        {
            return usual;
        }

        if (part is EndPart.OwnedWork or EndPart.Cache)
        {
            return GraceLeft / 2;
        }

        TimeSpan left = (whole * ShareUntilEndOf(part)) - time.GetElapsedTime(_started);
        left = left > TimeSpan.Zero ? left : TimeSpan.Zero;
        bool takesWholeShare = part is EndPart.Values or EndPart.Receipts or EndPart.Handlers or EndPart.Children;
        return takesWholeShare || left < usual ? left : usual;
    }

    /// <summary>Lets the later parts divide what is left, after one that has no fixed share.</summary>
    public void DivideRest(bool hasChildren)
    {
        _grace = GraceLeft;
        _hasChildren = hasChildren;
        _started = time.GetTimestamp();
    }

    /// <summary>Returns the budget for the last hand-over, whose times count from now.</summary>
    public EndBudget FromNow() => new(GraceLeft, _hasChildren, time, hurry);

    private TimeSpan? Usual(EndPart part) => part switch
    {
        EndPart.Values => TimeSpan.FromSeconds(1.5),
        EndPart.Receipts => WithUnused(0, endsAt: 4),
        EndPart.Handlers => TimeSpan.FromSeconds(2),
        EndPart.Services => TimeSpan.FromSeconds(1),
        EndPart.OwnedWork or EndPart.Cache or EndPart.Children => null,
        EndPart.Leaving => WithUnused(0.5, endsAt: 5),
        EndPart.Transport => WithUnused(1, endsAt: 6),
        _ => TimeSpan.FromSeconds(1),
    };

    /// <summary>Returns the time of a part that sends the last messages: also what earlier parts have not
    /// used.</summary>
    private TimeSpan WithUnused(double seconds, double endsAt) =>
        TimeSpan.FromSeconds(Math.Max(seconds, endsAt - time.GetElapsedTime(_started).TotalSeconds));

    /// <summary>Returns the share of the grace by the end of which a part has to be over.</summary>
    private double ShareUntilEndOf(EndPart part) => part switch
    {
        EndPart.Values or EndPart.Receipts => _hasChildren ? 0.1 : 0.3,
        EndPart.Handlers => _hasChildren ? 0.2 : 0.7,
        EndPart.Services => _hasChildren ? 0.25 : 0.75,
        EndPart.Children => _hasChildren ? 0.5 : 0.75,
        EndPart.Leaving => 0.85,
        _ => 0.95,
    };
}
