using System.Globalization;

namespace NodeGroups.Harness;

/// <summary>What Linux reports about a process in <c>/proc/PID/stat</c>.</summary>
/// <param name="IsRunning">Whether it has neither been stopped nor ended.</param>
/// <param name="StartTicks">The clock ticks from the start of the system to that of the process.</param>
internal readonly record struct ProcessStat(bool IsRunning, long StartTicks)
{
    private const int StateField = 0;
    private const int StartField = 19;

    /// <exception cref="IOException">There is no such process.</exception>
    public static ProcessStat Read(int process)
    {
        // The fields follow the program's name, which can contain spaces and parentheses.
        string[] fields = File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1].Split(' ');
        if (fields.Length <= StartField)
        {
            throw new IOException($"The process {process} has ended.");
        }

        return new ProcessStat(
            fields[StateField] is "R" or "S" or "D", long.Parse(fields[StartField], CultureInfo.InvariantCulture));
    }
}
