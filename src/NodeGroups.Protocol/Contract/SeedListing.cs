namespace NodeGroups.Protocol;

/// <summary>Which seed nodes come from a list into which every node enters itself once it listens.</summary>
internal enum SeedListing
{
    None,
    Some,
    All,
}
