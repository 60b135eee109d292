using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>The serialized request to define, read, change or delete a defined group. Only some requests list member
/// addresses.</summary>
internal sealed record GroupRequest(
    GroupName Group, IReadOnlyList<NodeAddress>? Members = null, GroupOptionsData? Options = null);

/// <summary>The serialized form of a <see cref="GroupView"/>.</summary>
internal sealed record GroupViewData(GroupName Group, ulong Version, IReadOnlyList<Member> Members)
    : IJsonOnDeserialized
{
    public static GroupViewData From(GroupView view) => new(view.Group, view.Version, view.Members);

    public GroupView ToView() => new(Group, Version, [.. Members]);

    /// <exception cref="JsonException">A member is null.</exception>
    void IJsonOnDeserialized.OnDeserialized()
    {
        if (Members.Any(static member => member is null))
        {
            throw new JsonException("A group view must not contain a null member.");
        }
    }
}
