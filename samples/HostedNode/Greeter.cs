using NodeGroups;

namespace HostedNode;

/// <summary>An ordinary service. Each call gets one of its own.</summary>
internal sealed class Greeter(INode node)
{
    public string Greet(string name) => $"Hello {name}, this is {node.Name}.";
}
