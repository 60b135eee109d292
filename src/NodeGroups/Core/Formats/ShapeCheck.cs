namespace NodeGroups;

/// <summary>Lets a <see cref="JsonReceiver{T}"/> reject a renamed parameter without parsing each value twice. Such a
/// parameter would silently arrive as zero or null.</summary>
/// <remarks>A renaming shows as an unknown property together with a missing parameter, so the absence of either
/// excludes
/// it. A receiver starts with the cheapest check, and moves to the next when a valid value fails it.</remarks>
internal enum ShapeCheck
{
    /// <summary>The serializer fails for an unknown property, which costs nothing.</summary>
    NoUnknownProperty,

    /// <summary>The serializer fails for a missing parameter, which allocates a few bytes for each object.</summary>
    NoMissingParameter,

    /// <summary>The serializer accepts both, and <see cref="JsonShape"/> parses the JSON again.</summary>
    SecondPass,
}
