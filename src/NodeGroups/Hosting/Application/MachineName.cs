using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Names a node after its machine, which is a container's or pod's own name, and its port: so nodes with one
/// configuration can be told apart, and a restarted one keeps its name.</summary>
internal static class MachineName
{
    /// <summary>Returns for example <c>orders-0:7400</c>, or the machine's name alone for a node at any port.</summary>
    public static string For(string machine, NodeAddress listen)
    {
        string name = new([.. machine.Select(static letter => NameRules.IsValid($"a{letter}") ? letter : '-')]);
        name = name.TrimStart('.', '_', '-', ':');
        name = name.Length == 0 ? "node" : name[..Math.Min(name.Length, NameRules.LengthLimit - ":65535".Length)];
        return listen.Port == 0 ? name : $"{name}:{listen.Port}";
    }
}
