using System.Globalization;

namespace NodeGroups;

/// <summary>Formats and parses a <see cref="LedgerSummary"/>, the count and hash of a group's services and schedules,
/// as one line of text.</summary>
internal sealed class LedgerSummaryFormat : LineFormat<LedgerSummary>
{
    public static LedgerSummaryFormat Instance { get; } = new();

    protected override void Write(Fields fields, LedgerSummary value) => fields
        .Add("group", value.Group.Value)
        .Add("count", value.Count.ToString(CultureInfo.InvariantCulture))
        .Add("hash", value.Hash.ToString(CultureInfo.InvariantCulture));

    protected override LedgerSummary Read(Fields fields) =>
        new(new GroupName(fields.Get("group")), fields.Get<int>("count"), fields.Get<ulong>("hash"));
}
