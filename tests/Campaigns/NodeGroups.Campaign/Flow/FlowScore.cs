using System.Globalization;

namespace NodeGroups.Campaign;

/// <summary>What a <see cref="FlowCase"/> has measured, or the limits of that. Times are the longest, in seconds.</summary>
/// <param name="Lost">The deliveries that never came, or came out of order.</param>
/// <param name="Dead">The healthy members that were declared dead.</param>
/// <param name="Share">What the slowest member has received, as a part of the limited link.</param>
/// <param name="Copies">The bytes on that link for each byte published.</param>
/// <param name="Wait">The time of a request, or of a <c>GossipAsync</c> of the load.</param>
/// <param name="Late">The time from the end of such a call to a delivery.</param>
/// <param name="Light">The time from the start of the <c>GossipAsync</c> of a light message to a delivery.</param>
/// <param name="Call">The time of a small call.</param>
/// <param name="Failed">The small calls that have failed.</param>
internal sealed record FlowScore(
    double Lost, double Dead, double Share, double Copies, double Wait, double Late, double Light, double Call, double Failed)
{
    public const string Header = "case                 lost   dead  share copies   wait   late  light   call failed frames  after  delay";

    /// <summary>Gets the frames that healthy hosts have sent for each delivery of a request's message.</summary>
    public double Frames { get; init; }

    /// <summary>Gets the same for the last ten seconds of the requests, long after the incident.</summary>
    public double FramesAfter { get; init; }

    /// <summary>Gets the percentage of the deliveries that took more than 100 ms, once the incident has settled.</summary>
    public double Delayed { get; init; }

    /// <summary>Reads the limits of all cases, which have the format of the scoreboard itself.</summary>
    public static Dictionary<string, FlowScore> ReadLimits()
    {
        using StreamReader file = new(typeof(FlowScore).Assembly.GetManifestResourceStream("flow-limits.txt")!);
        return file.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Where(static line => !line.StartsWith('#') && line != Header)
            .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ToDictionary(static words => words[0], static words => Parse(words[1..]));
    }

    /// <summary>Returns the median of each figure. Losses and deaths are no figures, so they are added up.</summary>
    public static FlowScore Combine(params FlowScore[] rounds)
    {
        return new FlowScore(
            rounds.Sum(static one => one.Lost),
            rounds.Sum(static one => one.Dead),
            Median(static one => one.Share),
            Median(static one => one.Copies),
            Median(static one => one.Wait),
            Median(static one => one.Late),
            Median(static one => one.Light),
            Median(static one => one.Call),
            Median(static one => one.Failed))
        {
            Frames = Median(static one => one.Frames),
            FramesAfter = Median(static one => one.FramesAfter),
            Delayed = Median(static one => one.Delayed),
        };

        double Median(Func<FlowScore, double> cell) => rounds.Select(cell).Order().ElementAt(rounds.Length / 2);
    }

    public string Format(string name) => string.Create(
        CultureInfo.InvariantCulture,
        $"{name,-18}{Lost,7}{Dead,7}{Share,7:F2}{Copies,7:F2}{Wait,7:F2}{Late,7:F2}{Light,7:F2}{Call,7:F2}"
        + $"{Failed,7}{Frames,7:F1}{FramesAfter,7:F1}{Delayed,7:F1}");

    /// <summary>Describes each cell that is worse than its limit.</summary>
    public IEnumerable<string> FindMisses(FlowScore limits)
    {
        (string Column, bool IsMissed, double Limit)[] cells =
        [
            ("lost", Lost > limits.Lost, limits.Lost),
            ("dead", Dead > limits.Dead, limits.Dead),
            ("share", Share < limits.Share, limits.Share),
            ("copies", Copies > limits.Copies, limits.Copies),
            ("wait", Wait > limits.Wait, limits.Wait),
            ("late", Late > limits.Late, limits.Late),
            ("light", Light > limits.Light, limits.Light),
            ("call", Call > limits.Call, limits.Call),
            ("failed", Failed > limits.Failed, limits.Failed),
            ("frames", Frames > limits.Frames, limits.Frames),
            ("after", FramesAfter > limits.FramesAfter, limits.FramesAfter),
            ("delay", Delayed > limits.Delayed, limits.Delayed),
        ];
        return cells.Where(static cell => cell.IsMissed)
            .Select(static cell => string.Create(CultureInfo.InvariantCulture, $"{cell.Column} misses {cell.Limit}"));
    }

    private static FlowScore Parse(string[] words)
    {
        // No figure is above or below NaN.
        double[] cells = [.. words.Select(static word => word == "-" ? double.NaN : double.Parse(word, CultureInfo.InvariantCulture))];
        return new FlowScore(cells[0], cells[1], cells[2], cells[3], cells[4], cells[5], cells[6], cells[7], cells[8])
        {
            Frames = cells[9],
            FramesAfter = cells[10],
            Delayed = cells[11],
        };
    }
}
