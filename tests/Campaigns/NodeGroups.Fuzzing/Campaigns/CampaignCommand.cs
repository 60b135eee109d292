using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.Fuzzing;

/// <summary>Runs the campaigns that the arguments name.</summary>
internal static class CampaignCommand
{
    private static readonly TimeSpan s_hangLimit = TimeSpan.FromSeconds(10);

    /// <summary>Runs the named decoder, or all of them, or only lists them.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(string? name, long executions, TimeSpan time, ulong seed, bool lists)
    {
        Coverage.Start();
        Decoder[] decoders = [.. DecoderTable.All.Where(decoder => name is null || decoder.Name == name)];
        if (decoders.Length == 0)
        {
            Console.Error.WriteLine($"There is no decoder '{name}'. Try --list.");
            return 2;
        }

        if (lists)
        {
            Console.WriteLine(string.Join('\n', decoders.Select(decoder => decoder.Name)));
            return 0;
        }

        bool isSound = true;
        foreach (Decoder decoder in decoders)
        {
            isSound &= Run(decoder, executions, time, seed);
        }

        return isSound ? 0 : 1;
    }

    private static bool Run(Decoder decoder, long executions, TimeSpan time, ulong seed)
    {
        long start = Stopwatch.GetTimestamp();
        Campaign campaign = new(decoder, seed);
        long last = -1;
        using Timer watch = new(
            _ =>
            {
                if (last == campaign.Progress)
                {
                    Print(new Finding("does not end", campaign.Current, 0));
                    Environment.Exit(1);
                }

                last = campaign.Progress;
            },
            null,
            s_hangLimit,
            s_hangLimit);
        campaign.Run(executions, time);
        watch.Change(Timeout.Infinite, Timeout.Infinite);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{decoder.Name,-20}{campaign.Executions,12:N0} executions, "
            + $"{Stopwatch.GetElapsedTime(start).TotalSeconds,6:N1} s, {campaign.SampleBranches} branches and "
            + $"{campaign.Branches - campaign.SampleBranches} new, memory {campaign.Factor:N1}, "
            + $"findings {campaign.Findings.Count}"));
        foreach (Finding finding in campaign.Findings)
        {
            Print(finding);
        }

        return campaign.Findings.Count == 0;
    }

    private static void Print(Finding finding) =>
        Console.WriteLine(
            $"  {finding.Problem}; {finding.Input.Length} bytes allocate {finding.Allocated}: "
            + Convert.ToHexStringLower(finding.Input));
}
