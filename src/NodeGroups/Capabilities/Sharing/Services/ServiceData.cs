using System.Text.Json;

namespace NodeGroups;

/// <summary>The name and configuration of an active service, as the members of a group exchange them.</summary>
internal sealed record ServiceData(string Name, JsonElement Configuration)
{
    public bool IsSameAs(ServiceData other) => Name == other.Name && JsonEquality.AreEqual(Configuration, other.Configuration);
}
