namespace NodeGroups.Trials;

/// <summary>The results of the trial <c>cut</c>.</summary>
/// <param name="Hosts">The hosts, each with one process.</param>
/// <param name="CutSeconds">The time during which packets were dropped.</param>
/// <param name="FewestInView">The members in the smallest view at the end of that time.</param>
/// <param name="OneViewSeconds">The time until every process saw all others again.</param>
/// <param name="CallSeconds">The time until a call between the halves succeeded.</param>
/// <param name="Messages">The messages that all processes published meanwhile.</param>
/// <param name="Missing">The most of these that any one process missed.</param>
internal sealed record CutFigures(
    int Hosts,
    double CutSeconds,
    int FewestInView,
    double OneViewSeconds,
    double CallSeconds,
    int Messages,
    int Missing);
