using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Reads the names for which a certificate stands.</summary>
internal static class CertificateNames
{
    private const string NodePrefix = "urn:nodegroups:node:";
    private const string CommonNameOid = "2.5.4.3";
    private const int DnsTag = 2;
    private const int UriTag = 6;

    /// <summary>Returns how a certificate names a node's id.</summary>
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

    /// <summary>Returns the names in the content of some extensions.</summary>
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

    /// <summary>Returns what makes a certificate that of one member, and must stay in a renewal.</summary>
    /// <remarks>Without a caller name, nothing shows which of the names is the member's own and which it shares with
    /// others. So all of them count, in any order.</remarks>
    public static string IdentityOf(X509Certificate2 certificate) => CallerNameOf(certificate) is { } name
        ? $"name {name}"
        : $"subject [{certificate.Subject}] with {Join(Read(certificate))}";

    /// <summary>Returns the same text for the same names in any order.</summary>
    public static string Join(IEnumerable<string> names) => string.Join(
        ", ",
        names.Select(static name => IsUri(name) ? name : name.ToLowerInvariant())
            .Distinct().Order(StringComparer.Ordinal));

    /// <summary>Returns whether one of some names fits one of some patterns: the same name, or <c>*.</c> for one
    /// label of a DNS name. Case counts only in the path of a URI.</summary>
    public static bool Match(IEnumerable<string> names, IReadOnlyCollection<string> patterns) =>
        names.Any(name => patterns.Any(pattern => Fits(name, pattern) && PathOf(name) == PathOf(pattern)
            && IsUri(name) == IsUri(pattern)));

    /// <summary>Returns whether names fit in any case, which released clusters without PeerNames rely on.</summary>
    public static bool MatchLoosely(IEnumerable<string> names, IReadOnlyCollection<string> patterns) =>
        names.Any(name => patterns.Any(pattern => Fits(name, pattern)));

    /// <summary>Returns whether names fit by one that says something: any machine is <c>localhost</c>.</summary>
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

    /// <summary>Returns what follows the scheme and host of a URI; nothing for a DNS name.</summary>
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
