using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>The events that a process has printed so far with <c>tests/Hosts/DeployedApp/Journal.cs</c>.</summary>
internal sealed class InstanceJournal(RecipeInstance instance)
{
    private readonly ILookup<string, Entry> _entries =
        instance.Log.Select(line => Parse(instance.Name, line)).OfType<Entry>().ToLookup(entry => entry.Kind);

    public string Name => instance.Name;

    public bool HasStoppedInOrder => _entries.Contains("stopping");

    /// <summary>Gets when it started to stop, or was killed.</summary>
    public DateTimeOffset End => this["stopping"].FirstOrDefault()?.At ?? instance.EndedAt ?? DateTimeOffset.UtcNow;

    public IEnumerable<Entry> this[string kind] => _entries[kind];

    /// <returns>Null for a line of the log, and for one that a kill has cut off.</returns>
    private static Entry? Parse(string name, string line) =>
        line.Split(' ') is ["@", var time, var kind, var subject, var text] && long.TryParse(text, out long number)
            ? new Entry(name, DateTimeOffset.Parse(time, CultureInfo.InvariantCulture), kind, subject, number)
            : null;

    internal sealed record Entry(string Instance, DateTimeOffset At, string Kind, string Subject, long Number)
    {
        public override string ToString() => $"{Instance} at {At:HH:mm:ss.fff}";
    }
}
