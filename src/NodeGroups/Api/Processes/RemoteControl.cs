using NodeGroups.Processes;

namespace NodeGroups;

/// <summary>The built-in RPC methods with which a member stops another member, or spawns a child node on it.</summary>
internal static class RemoteControl
{
    public static RpcMethod<Nothing, bool> Stop { get; } =
        RpcMethod.Create(
            "nodegroups.stop", static () => ProcessJson.Default.Nothing, static () => ProcessJson.Default.Boolean);

    public static RpcMethod<SpawnRequest, RemoteNode> Spawn { get; } =
        RpcMethod.Create(
            ReservedNames.Spawn,
            static () => ProcessJson.Default.SpawnRequest,
            static () => ProcessJson.Default.RemoteNode);
}

/// <summary>A request to spawn a child from a launch profile of the receiver.</summary>
internal sealed record SpawnRequest(string Profile, string? Name = null, string? StartArgument = null);
