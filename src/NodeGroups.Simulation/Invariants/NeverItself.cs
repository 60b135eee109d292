using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// The invariant that a node never sends to itself or declares itself dead, and never asks another member to probe that
/// same member or the asking node.
/// </summary>
internal sealed class NeverItself : IInvariant
{
    public string Name => "never itself";

    public string? Observe(Observation observation) => observation switch
    {
        MessageSent sent when sent.To.Id == sent.From.Id || sent.To.Address == sent.From.Address =>
            $"{sent.From} sends to itself.",
        MessageSent { Message: PingRequest request } sent
            when request.Target == sent.To.Id || request.Target == sent.From.Id =>
            $"{sent.From} asks {sent.To} to probe {request.Target.ToShortString()}.",
        ViewChanged changed when changed.Change.Failed.Any(m => m.Id == changed.Observer) =>
            $"{changed.Observer.ToShortString()} declares itself dead.",
        _ => null,
    };
}
