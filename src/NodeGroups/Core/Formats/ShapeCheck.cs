namespace NodeGroups;

/// <summary>The ways to find out that JSON has no renamed parameter, from the cheapest to the most tolerant. A renaming
/// shows as an unknown property together with a missing parameter, so the absence of either excludes it.</summary>
internal enum ShapeCheck
{
    /// <summary>The serializer fails for an unknown property, which costs nothing.</summary>
    NoUnknownProperty,

    /// <summary>The serializer fails for a missing parameter, which allocates a few bytes for each object.</summary>
    NoMissingParameter,

    /// <summary>The serializer accepts both, and <see cref="JsonShape"/> parses the JSON again.</summary>
    SecondPass,
}
