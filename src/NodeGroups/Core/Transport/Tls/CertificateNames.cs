using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Reads and compares the names in a certificate: its common name, DNS names and URIs. It derives a member's
/// identity and node ID from them.</summary>
internal static class CertificateNames
{
    private const string NodePrefix = "urn:nodegroups:node:";
    private const string CommonNameOid = "2.5.4.3";
    private const int DnsTag = 2;
    private const int UriTag = 6;

    /// <summary>Returns the URI that represents a node id in a certificate.</summary>
    public static Uri UriOf(NodeId id) => new(NodePrefix + id.ToString());

    /// <summary>Returns the id of the node that a certificate was issued to, or none when it names no id.</summary>
    public static NodeId NodeIdOf(IReadOnlyList<string> names)
    {
        string? name = names.FirstOrDefault(static name => name.StartsWith(NodePrefix, StringComparison.Ordinal));
        return name is not null && NodeId.TryParse(name[NodePrefix.Length..], null, out NodeId id) ? id : NodeId.None;
    }

    /// <summary>Returns the DNS names and URIs of a certificate; none when it has none, or when they are not
    /// valid.</summary>
    public static IReadOnlyList<string> Read(X509Certificate2 certificate) =>
        Read(certificate.Extensions.Where(e => e.Oid?.Value == "2.5.29.17").Select(extension => extension.RawData));

    /// <summary>Returns the DNS names and URIs in encoded subject alternative name extensions.</summary>
    public static IReadOnlyList<string> Read(IEnumerable<byte[]> extensions)
    {
        List<string> names = [];
        try
        {
            foreach (byte[] extension in extensions)
            {
                AsnReader list = new AsnReader(extension, AsnEncodingRules.DER).ReadSequence();
                while (list.HasData)
                {
                    Asn1Tag tag = list.PeekTag();
                    if (tag.TagClass == TagClass.ContextSpecific && tag.TagValue is DnsTag or UriTag)
                    {
                        names.Add(list.ReadCharacterString(UniversalTagNumber.IA5String, tag));
                    }
                    else
                    {
                        list.ReadEncodedValue();
                    }
                }
            }
        }
        catch (AsnContentException)
        {
            return [];
        }

        return names;
    }

    /// <summary>Returns the name that handlers see: the common name, else the only URI, else null.</summary>
    public static string? CallerNameOf(X509Certificate2 certificate)
    {
        // Without a common name, the runtime returns another part of the subject, which many members share.
        if (HasCommonName(certificate.SubjectName)
            && certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false) is { Length: > 0 } common)
        {
            return common;
        }

        return Read(certificate).Where(IsUri).Distinct().ToArray() is [string only] ? only : null;
    }

    /// <summary>Returns the identity of the member that a certificate belongs to. A renewal must keep this
    /// identity.</summary>
    /// <remarks>Without a caller name, it is unknown which name is unique to the member. So the identity consists of
    /// all names, in any order.</remarks>
    public static string IdentityOf(X509Certificate2 certificate) => CallerNameOf(certificate) is { } name
        ? $"name {name}"
        : $"subject [{certificate.Subject}] with {Join(Read(certificate))}";

    /// <summary>Joins names into a canonical text that does not depend on their order.</summary>
    public static string Join(IEnumerable<string> names) => string.Join(
        ", ",
        names.Select(static name => IsUri(name) ? name : name.ToLowerInvariant())
            .Distinct().Order(StringComparer.Ordinal));

    /// <summary>Returns whether any name matches any pattern. A pattern is a name, in which a leading <c>*.</c> matches
    /// one DNS label. Only the path of a URI is case-sensitive.</summary>
    public static bool Match(IEnumerable<string> names, IReadOnlyCollection<string> patterns) =>
        names.Any(name => patterns.Any(pattern => Fits(name, pattern) && PathOf(name) == PathOf(pattern)
            && IsUri(name) == IsUri(pattern)));

    /// <summary>Matches names case-insensitively, even in URI paths. Existing clusters without PeerNames rely on
    /// this.</summary>
    public static bool MatchLoosely(IEnumerable<string> names, IReadOnlyCollection<string> patterns) =>
        names.Any(name => patterns.Any(pattern => Fits(name, pattern)));

    /// <summary>Matches names but ignores <c>localhost</c>, which any machine may have.</summary>
    public static bool MatchBeyondLocalhost(IEnumerable<string> names, IReadOnlyCollection<string> patterns) => Match(
        names.Where(static name => name.ToUpperInvariant() is not ("LOCALHOST" or "LOCALHOST.LOCALDOMAIN")), patterns);

    private static bool Fits(string name, string pattern)
    {
        if (!pattern.StartsWith("*.", StringComparison.Ordinal))
        {
            return string.Equals(name, pattern, StringComparison.OrdinalIgnoreCase);
        }

        int dot = name.IndexOf('.', StringComparison.Ordinal);
        return dot > 0 && name.AsSpan(dot).Equals(pattern.AsSpan(1), StringComparison.OrdinalIgnoreCase);
    }

    private static bool IsUri(string name) => name.Contains(':', StringComparison.Ordinal);

    /// <summary>Returns the path of a URI; empty for a DNS name.</summary>
    private static string PathOf(string name) => name.Split(':', 2) switch
    {
        [_, ['/', '/', .. string hostAndPath]] => hostAndPath.Split('/', 2) is [_, string path] ? path : string.Empty,
        [_, string path] => path,
        _ => string.Empty,
    };

    private static bool HasCommonName(X500DistinguishedName subject)
    {
        try
        {
            AsnReader parts = new AsnReader(subject.RawData, AsnEncodingRules.BER).ReadSequence();
            while (parts.HasData)
            {
                AsnReader attributes = parts.ReadSetOf();
                while (attributes.HasData)
                {
                    if (attributes.ReadSequence().ReadObjectIdentifier() == CommonNameOid)
                    {
                        return true;
                    }
                }
            }

            return false;
        }
        catch (AsnContentException)
        {
            return false;
        }
    }
}
