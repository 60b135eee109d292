namespace NodeGroups.Testing;

/// <summary>What the test's process and the run's process agree on.</summary>
internal static class RunSettings
{
    /// <summary>The first argument of a process that a test has started. The second is the file for the results, and
    /// the request follows on standard input, where its length has no limit.</summary>
    public const string ResultsSwitch = "--results";

    /// <summary>.NET sizes tables and parallel loops by the number of processors, so a seed would depend on the machine
    /// without this variable.</summary>
    public const string ProcessorVariable = "DOTNET_PROCESSOR_COUNT";

    public const string Processors = "2";
}
