namespace NodeGroups.ComparedApp;

/// <summary>Draws the loads of a scenario, and limits them so that a run stays cheap.</summary>
/// <param name="dice">The scenario's dice.</param>
/// <param name="scenario">Its cluster, which has been drawn.</param>
/// <param name="loads">The number of loads, which share the link.</param>
internal sealed class LoadGenerator(Dice dice, Scenario scenario, int loads)
{
    /// <summary>The cost of a load in deliveries of a message, and its bytes on all links.</summary>
    private const double MostDeliveries = 10_000;
    private const double MostBytes = 60e6;

    /// <summary>The bytes per second of all copies of a fast stream, and its deliveries per second.</summary>
    private const double MostStreamBytes = 20e6;
    private const double MostStreamDeliveries = 4_000;

    /// <summary>Messages are the most common operation, and the others build on them and on calls.</summary>
    private static readonly Operation[] s_operations =
        [.. Enumerable.Repeat(Operation.Message, 6), .. Enum.GetValues<Operation>()];

    public Load Draw()
    {
        Operation operation = dice.Choose(s_operations);
        string group = operation switch
        {
            <= Operation.CallOwner => dice.Choose("all", "live", "defined"),
            Operation.SharedValue => dice.Choose("all", "live"),
            _ => "all",
        };
        Load load = new(operation, group, (int)dice.Logarithmic(100, FindLargestPayload(operation)));
        Origin origin = dice.Choose(
            Origin.Request, Origin.Request, Origin.Request, Origin.Handler, Origin.Handler, Origin.Subscriber);
        int subscriptions = operation == Operation.Message && dice.OneIn(3) ? (int)dice.Demanding(1, 1000) : 1;
        bool hasWork = origin != Origin.Request || (load.IsCall && dice.OneIn(2));
        load = load with
        {
            Origin = origin,
            Work = hasWork ? dice.Demanding(0.005, 3) : 0,
            HasLargeReply = load.IsCall && dice.OneIn(2),
            Subscriptions = subscriptions,
            HasSubscriber = operation == Operation.Message && subscriptions == 1 && group != "defined" && dice.OneIn(2),
            Sender = dice.OneIn(2) ? dice.Below(scenario.SizeOf(group)) : null,
            Shape = dice.Choose(Enum.GetValues<Shape>()),
        };
        int repeats = origin == Origin.Request ? 1 : (int)Math.Min(dice.Demanding(1, 200), CountAffordable(load) / 4);
        load = DrawSchedule(load with { Repeats = Math.Max(1, repeats) });

        // A subscriber takes one message at a time, and has to keep up.
        return origin == Origin.Subscriber
            ? load with { Work = Math.Min(load.Work, Scenario.Window / 2 / load.Schedule.Length) }
            : load;
    }

    /// <summary>Draws a steady stream of messages from one member. It may cost more than other loads, because nodes
    /// change the route of a stream only at megabytes per second.</summary>
    public Load DrawStream()
    {
        int members = scenario.Members;
        double bytesPerSecond = Math.Min(dice.Demanding(1e6, MostStreamBytes), scenario.Link / 2);
        int bytes = (int)dice.Logarithmic(500, 10_000);
        double rate = Math.Min(bytesPerSecond / bytes, MostStreamDeliveries) / members;
        int sender = dice.Below(members);
        IEnumerable<double> times =
            Enumerable.Range(0, (int)(rate * Scenario.Window)).Select(n => (n + dice.Between(0, 1)) / rate);
        return new Load(Operation.Message, "all", bytes)
        {
            Sender = sender,
            Shape = Shape.Steady,
            Pace = $"{rate:0} per second",
            Schedule = [.. times.Select(at => (at, sender))],
        };
    }

    private static int FindLargestPayload(Operation operation) => operation switch
    {
        Operation.SharedValue => 30_000,
        Operation.OwnedWork or >= Operation.HybridCache => 100,
        _ => 1_000_000,
    };

    private double CountAffordable(Load load)
    {
        int copies = scenario.CountCopies(load);
        double cost = (copies * (load.Operation == Operation.Message ? 1 : 3)) + (load.Subscriptions / 50.0);
        double bytes = Math.Min(MostBytes, scenario.Link * Scenario.Window / 2 / loads);
        return Math.Min(MostDeliveries / cost, bytes / copies / load.Bytes);
    }

    /// <summary>A peak that would cost too much is shortened, but never lowered.</summary>
    private Load DrawSchedule(Load load)
    {
        double most = Math.Max(1, CountAffordable(load) / load.Repeats);
        double usual = load.Shape == Shape.Steady
            ? Math.Min(dice.Demanding(0.5, 1000), most / Scenario.Window)
            : Math.Min(dice.Logarithmic(0.5, 10), most / Scenario.Window / 5);
        List<(double Start, double Rate, int Count)> peaks = [];
        string pace = $"{usual:0.##} per second";
        if (load.Shape == Shape.Peaks)
        {
            double bytes = (double)load.Bytes * load.Repeats * scenario.CountCopies(load);
            double rate = Math.Clamp(dice.Demanding(0.1, 3) * scenario.Link / bytes, 1, 5000);
            int count = (int)Math.Ceiling(Math.Min(rate * dice.Demanding(0.5, 4), most * 0.4));
            peaks.AddRange((dice.Between(2, 5), rate, count), (dice.Between(13, 16), rate, count));
            pace += $" and two peaks of {count} at {rate:0} per second";
        }
        else if (load.Shape == Shape.Burst)
        {
            double start = dice.Between(2, 14);
            int count = (int)Math.Ceiling(Math.Min(dice.Demanding(10, 5000), most * 0.8));
            peaks.Add((start, double.PositiveInfinity, count));
            pace += $" and a burst of {count} at {start:0.#} s";
        }

        IEnumerable<double> times =
            from part in peaks.Append((Start: 0, Rate: usual, Count: (int)Math.Round(usual * Scenario.Window)))
            from n in Enumerable.Range(0, part.Count)
            select part.Start + ((n + dice.Between(0, 1)) / part.Rate);
        return load with
        {
            Pace = pace,
            Peaks = [.. peaks.Select(static peak => (peak.Start, peak.Start + (peak.Count / peak.Rate)))],
            Schedule = [.. times.Order().Select(at => (at, load.Sender ?? dice.Below(scenario.SizeOf(load.Group))))],
        };
    }
}
