using System.Text.Json;

namespace NodeGroups;

/// <summary>An active service on the wire.</summary>
internal sealed record ServiceData(string Name, JsonElement Configuration)
{
    /// <summary>Returns whether both have the same name and configuration.</summary>
    public bool IsSameAs(ServiceData other) => Name == other.Name && JsonEquality.AreEqual(Configuration, other.Configuration);
}
