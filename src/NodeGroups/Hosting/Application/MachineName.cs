using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>
/// Derives a node's default name from its machine (or container or pod) and its port. Machines with the same
/// configuration thus give their nodes different names, and a node that restarts on the same machine keeps its name.
/// </summary>
internal static class MachineName
{
    /// <summary>Returns a name such as <c>orders-0:7400</c>, or only the machine's name if the port is 0.</summary>
    public static string For(string machine, NodeAddress listen)
    {
        string name = new([.. machine.Select(static letter => NameRules.IsValid($"a{letter}") ? letter : '-')]);
        name = name.TrimStart('.', '_', '-', ':');
        name = name.Length == 0 ? "node" : name[..Math.Min(name.Length, NameRules.LengthLimit - ":65535".Length)];
        return listen.Port == 0 ? name : $"{name}:{listen.Port}";
    }
}
