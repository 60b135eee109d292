using System.Security.Cryptography.X509Certificates;

namespace NodeGroups.Transport;

/// <summary>Checks that peers would accept this node's renewed certificate before the node uses it. It assumes that
/// they trust what this node's current credentials trust.</summary>
internal static class RenewalCheck
{
    /// <summary>Returns why peers would refuse the new certificate; null if they would accept it.</summary>
    /// <param name="current">The credentials in use.</param>
    /// <param name="renewed">The new credentials, which have passed all other checks.</param>
    /// <param name="peers">The proofs of the open connections.</param>
    /// <param name="now">The time.</param>
    public static string? FindProblem(
        Credentials current, Credentials renewed, IReadOnlyList<PeerProof> peers, DateTimeOffset now)
    {
        string? problem = CheckIdentity(current, renewed)
            ?? CheckAuthority(current, renewed, now)
            ?? CheckNames(current, renewed, peers);
        return problem is null ? null : $"{renewed.Files[0].Location}: {problem}";
    }

    private static string? CheckIdentity(Credentials current, Credentials renewed)
    {
        string before = CertificateNames.IdentityOf(current.Own.TargetCertificate);
        string after = CertificateNames.IdentityOf(renewed.Own.TargetCertificate);
        return before == after
            ? null
            : $"peers know this node as {Describe(current, before)}, and would treat {Describe(renewed, after)} as a "
                + "different member. To use this certificate, restart the node.";

        static string Describe(Credentials credentials, string identity) =>
            Credentials.Quote(credentials.OwnCallerName ?? identity);
    }

    private static string? CheckAuthority(Credentials current, Credentials renewed, DateTimeOffset now)
    {
        // If all authorities have expired, no node is accepted anyway, so the renewal cannot split the cluster.
        if (current.Authorities.All(authority => Credentials.DescribeTime(authority, now) is not null))
        {
            return null;
        }

        using TrustPath path = OwnCertificateCheck.FindPath(renewed, judge: current, now);
        return path.Problems == X509ChainStatusFlags.NoError
            ? null
            : $"the certificate was issued by {Credentials.Quote(renewed.Own.TargetCertificate.Issuer)}, which this "
                + "node does not currently trust. Keep the old certificate until the new authority is in the authority "
                + "file of every node, or restart the node.";
    }

    private static string? CheckNames(Credentials current, Credentials renewed, IReadOnlyList<PeerProof> peers)
    {
        IReadOnlyList<string>? needed = current.PeerNames.Count > 0
            ? FindMissingPeerNames(current, renewed)
            : FindUnsharedNames(current, renewed, peers);
        return needed is null
            ? null
            : $"the certificate has none of the names {Credentials.Quote(string.Join(", ", needed))}, which peers "
                + "require. Keep one of these names until all nodes have a new name in common, or restart the node.";
    }

    private static IReadOnlyList<string>? FindMissingPeerNames(Credentials current, Credentials renewed)
    {
        // If this node's own PeerNames do not list it, its peers must list one of its current names.
        IReadOnlyList<string> needed = current.Accepts(current.OwnNames) ? current.PeerNames : current.OwnNames;
        return needed.Count == 0 || CertificateNames.Match(renewed.OwnNames, needed) ? null : needed;
    }

    /// <summary>Returns the names of a peer that shares a name with the current certificate but not with the renewed
    /// certificate; null if there is none.</summary>
    /// <remarks>The current certificate represents unconnected peers. Checking it alone is not enough, because the
    /// renewal may keep only a name that no peer has.</remarks>
    private static IReadOnlyList<string>? FindUnsharedNames(
        Credentials current, Credentials renewed, IReadOnlyList<PeerProof> peers) => peers
        .Where(static peer => peer.Names.Count > 0)
        .Select(static peer => peer.Names)
        .Append(current.OwnNames)
        .FirstOrDefault(names => Share(names, current.OwnNames) && !Share(names, renewed.OwnNames));

    private static bool Share(IReadOnlyList<string> one, IReadOnlyList<string> other) =>
        CertificateNames.MatchLoosely(one, other) && CertificateNames.MatchLoosely(other, one);
}
