namespace NodeGroups.Campaign;

/// <summary>Counts the gaps in the hub's channel that one process logs.</summary>
internal sealed class GapLog
{
    private const int GapEvent = 1801;

    private readonly List<string> _lines = [];

    public int CountFrom(NodeId sender) =>
        _lines.Count(line => line.Contains($"({sender.ToShortString()})@", StringComparison.Ordinal));

    public void OnWarning(int eventId, string line)
    {
        if (eventId == GapEvent && line.Contains("signalr:", StringComparison.Ordinal))
        {
            _lines.Add(line);
        }
    }
}
