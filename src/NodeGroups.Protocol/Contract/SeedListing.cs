namespace NodeGroups.Protocol;

/// <summary>How many of the seed nodes come from a self-registration list, such as the seeds folder, to which every
/// node adds itself once it listens.</summary>
internal enum SeedListing
{
    None,
    Some,
    All,
}
