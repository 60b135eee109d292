using System.Globalization;

namespace NodeGroups.Processes;

/// <summary>Formats and parses a child's startup result as one line of text.</summary>
internal sealed class ChildMessageFormat : LineFormat<ChildMessage>
{
    public static ChildMessageFormat Instance { get; } = new();

    protected override void Write(Fields fields, ChildMessage value)
    {
        if (value.Problem is null)
        {
            fields.Add("id", value.Id.ToString()).Add("address", value.Address.ToString());
        }
        else
        {
            string exitCode = value.ExitCode.ToString(CultureInfo.InvariantCulture);
            fields.Add("problem", value.Problem).Add("exit-code", exitCode);
        }
    }

    protected override ChildMessage Read(Fields fields) => fields.Find("problem") is { } problem
        ? new() { Problem = problem, ExitCode = fields.Get<int>("exit-code") }
        : new() { Id = fields.Get<NodeId>("id"), Address = fields.Get<NodeAddress>("address") };
}
