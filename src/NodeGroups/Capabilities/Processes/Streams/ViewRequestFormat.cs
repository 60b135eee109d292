namespace NodeGroups.Processes;

/// <summary>Formats and parses a <see cref="ViewRequest"/> as one line of text.</summary>
internal sealed class ViewRequestFormat : LineFormat<ViewRequest>
{
    public static ViewRequestFormat Instance { get; } = new();

    protected override void Write(Fields fields, ViewRequest value)
    {
        fields.Add("group", value.Group.Value);
        foreach (NodeId node in value.Nodes)
        {
            fields.Add("node", node.ToString());
        }
    }

    protected override ViewRequest Read(Fields fields) =>
        new(new GroupName(fields.Get("group")), fields.All<NodeId>("node"));
}
