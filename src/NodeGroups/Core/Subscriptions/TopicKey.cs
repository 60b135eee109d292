using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Identifies a topic within a group, as the key for subscriptions.</summary>
internal readonly record struct TopicKey(GroupName Group, string Topic)
{
    public static TopicKey Of(RumorMessage rumor) => new(rumor.Group, rumor.Topic);
}
