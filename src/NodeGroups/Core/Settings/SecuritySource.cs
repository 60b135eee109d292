namespace NodeGroups.Transport;

/// <summary>Where a node's keys or certificates come from. Its <c>ToString</c> reveals no secret.</summary>
internal abstract record SecuritySource;

/// <summary>Cluster keys that were given directly. The node authenticates itself with the first key, and accepts peers
/// with any of the keys.</summary>
internal sealed record KeySource(IReadOnlyList<ClusterKey> Keys) : SecuritySource
{
    public bool Equals(KeySource? other) =>
        other is not null && Keys.Select(Format).SequenceEqual(other.Keys.Select(Format));

    public override int GetHashCode() => Keys.Count;

    public override string ToString() => Keys.Count == 1 ? "a cluster key" : $"{Keys.Count} cluster keys";

    private static string Format(ClusterKey key) => ClusterKey.Format(key.Secret);
}

/// <summary>The path of a file of cluster keys.</summary>
internal sealed record KeyFileSource(string Path) : SecuritySource
{
    public override string ToString() => $"key file {Path}";
}

/// <summary>The paths of the PEM files with the node's certificate, its private key, and the certificate authorities
/// that it trusts.</summary>
internal sealed record CertificateSource(string Certificate, string Key, string Authority) : SecuritySource
{
    public override string ToString() => $"certificate {Certificate}";
}

/// <summary>The explicit choice of no encryption, which suppresses the warning about plain text.</summary>
internal sealed record PlainTextSource : SecuritySource
{
    public override string ToString() => "plain text";
}
