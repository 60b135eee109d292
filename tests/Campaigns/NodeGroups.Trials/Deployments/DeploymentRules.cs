using static NodeGroups.Trials.DeploymentFault;
using static NodeGroups.Trials.InstanceJournal;

namespace NodeGroups.Trials;

/// <summary>Judges what all processes have done and seen. They share one clock.</summary>
internal sealed class DeploymentRules(List<InstanceJournal> journals, List<DeploymentFault> faults)
{
    private static readonly TimeSpan s_jobPause = TimeSpan.FromSeconds(20);

    /// <summary>How long after a fault a loss may be reported: the retention, and some time for a comparison.</summary>
    private static readonly TimeSpan s_reportTime = TimeSpan.FromSeconds(80);

    /// <summary>Gets the time in which a message or a write must arrive, also on a busy machine.</summary>
    public static TimeSpan DeliveryTime { get; } = TimeSpan.FromSeconds(8);

    /// <summary>Gets how long a sick instance may keep the job from the others.</summary>
    public static TimeSpan JobPauseIfSick { get; } = TimeSpan.FromSeconds(60);

    /// <summary>Gets how many deliveries were demanded.</summary>
    public int Deliveries { get; private set; }

    /// <summary>Gets how many complete copies of the values were compared with the writes.</summary>
    public int Copies { get; private set; }

    public List<string> FindProblems()
    {
        List<string> problems = [.. CheckJob()];
        foreach (InstanceJournal receiver in journals)
        {
            problems.AddRange(CheckValues(receiver).Take(1));
            problems.AddRange(receiver["lost"]
                .Where(lost => lost.At < receiver.End && !IsAfter(Cause.Killed, lost.At, s_reportTime))
                .Select(lost => $"{lost} reported a loss without a crash: {lost.Subject}, {lost.Number}."));
            ILookup<string, long> got = receiver["got"].ToLookup(one => one.Subject, one => one.Number);
            problems.AddRange(
                from route in receiver["listens"]
                from sender in journals
                where sender != receiver
                from problem in CheckRoute(sender, receiver, route, [.. got[$"{route.Subject}/{sender.Name}"]])
                select $"{route.Subject} from {sender.Name} to {receiver.Name}: {problem}");
        }

        if (Deliveries == 0 || Copies == 0 || !All("set").Any() || !All("removed").Any())
        {
            problems.Add("The load has not run.");
        }

        return problems;
    }

    private IEnumerable<Entry> All(string kind) => journals.SelectMany(journal => journal[kind]);

    private bool IsAfter(Cause cause, DateTimeOffset time, TimeSpan within) =>
        faults.Exists(fault => fault.Kind == cause && time >= fault.From && time <= fault.Until + within);

    /// <summary>All that is sent while a process listens arrives once and in order. Only a kill excuses the last
    /// messages, and a cache needs only the latest.</summary>
    private IEnumerable<string> CheckRoute(InstanceJournal sender, InstanceJournal receiver, Entry route, long[] got)
    {
        if (!got.SequenceEqual(got.Distinct().Order()))
        {
            yield return "The order is wrong, or something came twice.";
        }

        long latest = got.LastOrDefault();
        bool mayHaveGaps = !sender.HasStoppedInOrder && receiver["lost"].Any(lost => lost.Subject == route.Subject);
        DateTimeOffset end = sender.HasStoppedInOrder || receiver.End < sender.End ? receiver.End : sender.End;
        Entry[] owed = [.. sender["sends"].Where(sent =>
            sent.At >= route.At && (sent.At <= end - DeliveryTime || (sent.Number <= latest && !mayHaveGaps)))];
        Deliveries += owed.Length;
        Entry[] missing = Array.FindAll(
            owed, sent => route.Subject == "cache" ? sent.Number > latest : !got.Contains(sent.Number));
        if (missing is [var first, ..])
        {
            yield return $"{missing.Length} did not arrive, first number {first.Number} of {first}.";
        }
    }

    /// <summary>A complete copy has each confirmed value, and no removed one.</summary>
    private IEnumerable<string> CheckValues(InstanceJournal holder)
    {
        if (!holder["has"].Any() && holder["listens"].FirstOrDefault()?.At < holder.End - DeliveryTime)
        {
            yield return $"The values of {holder.Name} were never complete.";
        }

        foreach (Entry copy in holder["has"])
        {
            Copies++;
            HashSet<string> keys = [.. copy.Subject.Split(',')];
            DateTimeOffset due = copy.At - (DeliveryTime * (IsAfter(Cause.Slow, copy.At, DeliveryTime) ? 3 : 1));
            foreach (Entry set in All("set").Where(set => set.At < due && !keys.Contains(set.Subject)))
            {
                yield return $"{copy} lacks the value {set.Subject} of {set}.";
            }

            foreach (Entry gone in All("removed").Where(gone => gone.At < due && keys.Contains(gone.Subject)))
            {
                yield return $"{copy} has the value {gone.Subject}, which {gone} had removed.";
            }
        }
    }

    /// <summary>The job pauses only briefly, and no process continues it after another one has taken a step.</summary>
    private IEnumerable<string> CheckJob()
    {
        Entry[] steps = [.. All("worked").OrderBy(step => step.At)];
        if (steps.Length == 0 || steps[0].At - All("listens").Min(one => (DateTimeOffset?)one.At) > s_jobPause
            || journals.Max(journal => journal.End) - steps[^1].At > s_jobPause)
        {
            yield return "The job did not run at the start, or at the end.";
        }

        HashSet<string> doubles = [];
        foreach ((Entry before, Entry step) in steps.Zip(steps.Skip(1)))
        {
            TimeSpan pause = step.At - before.At;
            if (pause >= (IsAfter(Cause.Sick, step.At, TimeSpan.Zero) ? JobPauseIfSick : s_jobPause))
            {
                yield return $"The job did not run for {pause.TotalSeconds:F0} s between {before} and {step}.";
            }

            if (step.Number > 0 && step.Instance != before.Instance && doubles.Add(step.Instance))
            {
                yield return $"The job ran twice: on {before}, and on {step}.";
            }
        }
    }
}
