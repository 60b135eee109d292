namespace NodeGroups.Campaign;

internal enum SicknessKind
{
    /// <summary>Frames and timers are late.</summary>
    Lag,

    /// <summary>Frames and queued work are late, and timers are not.</summary>
    Starvation,

    /// <summary>The process stands still again and again.</summary>
    Pauses,

    /// <summary>The machine can send little.</summary>
    ThinUpload,

    /// <summary>The machine's network is down again and again.</summary>
    Hitches,
}

/// <summary>What is wrong with an instance that still runs.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Degree">The bytes a second of a thin upload; otherwise the seconds of the delay, a pause or a
/// hitch.</param>
/// <param name="Respite">The seconds between two pauses or hitches.</param>
internal sealed record Sickness(SicknessKind Kind, double Degree, double Respite = 0)
{
    private const double LongestSeconds = 15;
    private const double LongestStarvationSeconds = 60;

    /// <summary>Gets a limit of the delay or pause, which can outlast the sickness.</summary>
    public TimeSpan LongestDelay =>
        TimeSpan.FromSeconds(Kind == SicknessKind.Starvation ? Math.Max(Degree, LongestSeconds) : LongestSeconds);

    /// <summary>Gets what it excuses. A merely slow machine excuses nothing. One that is responsive itself, and receives nothing
    /// for longer than a lease lasts, cannot tell that from a cut.</summary>
    public Excuses Excuses => (Kind, Degree) switch
    {
        (SicknessKind.ThinUpload, >= 2_000_000) or (not SicknessKind.ThinUpload, <= 0.15) => Excuses.None,
        (SicknessKind.ThinUpload, _) or (SicknessKind.Hitches, >= 1) => Excuses.Late | Excuses.Silent | Excuses.CutOff,
        (_, >= 1) => Excuses.Late | Excuses.Silent,
        _ => Excuses.Late,
    };

    public static Sickness Draw(Referee referee)
    {
        SicknessKind kind = referee.Choose(Enum.GetValues<SicknessKind>());
        double seconds = referee.DrawLogarithmic(0.03, LongestSeconds);
        if (kind == SicknessKind.Starvation && referee.Random.Next(3) == 0)
        {
            // On the logarithmic scale, a starvation that outlasts every allowance would be too rare.
            seconds = referee.Draw(LongestSeconds, LongestStarvationSeconds).TotalSeconds;
        }

        return kind switch
        {
            SicknessKind.ThinUpload => new(kind, Math.Round(referee.DrawLogarithmic(200, 5_000_000))),
            SicknessKind.Pauses => new(kind, seconds, seconds * referee.Choose([0.1, 1, 4])),
            SicknessKind.Hitches => new(kind, seconds, referee.Draw(2, 15).TotalSeconds),
            _ => new(kind, seconds),
        };
    }

    public override string ToString() => Kind switch
    {
        SicknessKind.Lag => FormattableString.Invariant($"lags {Degree:0.###} s"),
        SicknessKind.Starvation => FormattableString.Invariant($"starves for {Degree:0.###} s"),
        SicknessKind.Pauses => FormattableString.Invariant($"pauses for {Degree:0.###} s in every {Degree + Respite:0.###}"),
        SicknessKind.ThinUpload => FormattableString.Invariant($"can send {Degree:N0} bytes a second"),
        _ => FormattableString.Invariant($"has no network for {Degree:0.###} s in every {Degree + Respite:0.###}"),
    };
}
