namespace NodeGroups.Trials;

/// <summary>The results of the trial <c>flood</c> with one cluster.</summary>
/// <param name="IsSecured">Whether the cluster has a key.</param>
/// <param name="QuietSeconds">The time in which a node joined before the strangers came.</param>
/// <param name="JoinSeconds">The time in which the new nodes joined while strangers held their connections.</param>
/// <param name="HeldBefore">The connections that strangers held before that.</param>
/// <param name="HeldAfter">The connections that strangers held after that.</param>
/// <param name="Attempts">The connections that strangers opened.</param>
/// <param name="SeedCores">The processor time of the seed node, as a multiple of the time that passed.</param>
internal sealed record FloodFigures(
    bool IsSecured,
    double QuietSeconds,
    double JoinSeconds,
    int HeldBefore,
    int HeldAfter,
    int Attempts,
    double SeedCores);
