using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Campaign;

/// <summary>The only cause for which a node of a campaign may log an error.</summary>
[SuppressMessage("Design", "CA1032", Justification = "It has one meaning.")]
[SuppressMessage("Design", "CA1064", Justification = "It never leaves the campaign.")]
internal sealed class DatabaseException() : Exception("The database cannot be reached.");
