using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>A topic of one group.</summary>
internal readonly record struct TopicKey(GroupName Group, string Topic)
{
    public static TopicKey Of(RumorMessage rumor) => new(rumor.Group, rumor.Topic);
}
