using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Configures how a cluster encrypts its connections and authenticates its nodes. Assign matching settings to
/// <see cref="NodeOptions.Security"/> on every node.</summary>
/// <remarks>With a cluster key or certificates, nodes use mutual TLS and reject unauthenticated peers. Any node that
/// has the cluster key can claim any name and call any node. To give each member a verified identity, use a separate
/// certificate for each node.</remarks>
public sealed class ClusterSecurity
{
    private ClusterSecurity(SecuritySource source) => Source = source;

    private ClusterSecurity(ClusterSecurity other, bool allowInsecurePeers)
    {
        Source = other.Source;
        PeerNames = [.. other.PeerNames];
        AllowInsecurePeers = other.AllowInsecurePeers || allowInsecurePeers;
        Place = other.Place;
    }

    /// <summary>Gets the DNS names or URIs that the node accepts in a peer's certificate. The certificate must contain
    /// at least one of these names. A leading <c>*.</c> matches one DNS label. If the list is empty, the peer's
    /// certificate must <see href="../docs/reference/certificates.md#accepted-names">share a name</see> with this
    /// node's certificate.</summary>
    /// <value>Empty by default. The list applies only to
    /// <see cref="FromCertificates(string, string, string)"/>.</value>
    public IList<string> PeerNames { get; } = [];

    /// <summary>Gets or sets a value indicating whether the node also accepts nodes that have no cluster key. While
    /// this option is enabled, an attacker on the network can force unencrypted connections. Enable it only while you
    /// <see href="../docs/security.md#secure-a-running-cluster">secure a running cluster</see>. On a node that has no
    /// key, this setting lets it <see href="../docs/security.md#run-without-a-key">start at any
    /// address</see>.</summary>
    /// <value>False.</value>
    public bool AllowInsecurePeers { get; set; }

    /// <summary>Gets where keys and certificates come from.</summary>
    internal SecuritySource Source { get; }

    /// <summary>Gets or sets the variable or setting that supplied the keys, for error messages; null if code supplied
    /// them.</summary>
    internal string? Place { get; set; }

    /// <summary>Secures a cluster with a key that all its nodes share.</summary>
    /// <param name="key">A key from <see cref="CreateKey"/>. To rotate keys while the cluster runs, pass several keys
    /// separated by commas. The node presents the first key, and accepts all of them.</param>
    /// <returns>The security settings.</returns>
    /// <exception cref="ArgumentException">The key is not valid. The exception message never contains the
    /// value.</exception>
    public static ClusterSecurity FromKey(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        try
        {
            return new ClusterSecurity(new KeySource(ClusterKey.ParseAll(key)));
        }
        catch (FormatException exception)
        {
            throw new ArgumentException(exception.Message, nameof(key), exception);
        }
    }

    /// <summary>Secures a cluster with the keys in a file, one key per line. The node reloads the file when it changes,
    /// so you can replace a key without a restart.</summary>
    /// <param name="path">The path of the key file. In the file, <c>#</c> starts a comment.</param>
    /// <returns>The security settings. The file is read when the node starts.</returns>
    /// <exception cref="ArgumentException">The path is empty, or is a cluster key instead of a path. The exception
    /// message never contains the value.</exception>
    public static ClusterSecurity FromKeyFile(string path)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        if (ClusterKey.IsIn(path))
        {
            // Paths appear in logs and errors, so a key must not be accepted as a path.
            throw new ArgumentException(
                "Expected the path of a key file, but got a cluster key. To pass the key itself, use "
                + "ClusterSecurity.FromKey.",
                nameof(path));
        }

        return new ClusterSecurity(new KeyFileSource(Path.GetFullPath(path)));
    }

    /// <summary>Secures a cluster with your own certificates, in PEM files. The node reloads the files when they
    /// change.</summary>
    /// <param name="certificateFile">The path of the file with this node's certificate, followed by any intermediate
    /// certificates. The certificate must allow both server and client authentication.</param>
    /// <param name="keyFile">The path of the file with the certificate's private key, which must not have a
    /// password.</param>
    /// <param name="authorityFile">The path of the file with the certificate authorities that the node trusts to issue
    /// its peers' certificates.</param>
    /// <returns>The security settings. The files are read when the node starts.</returns>
    public static ClusterSecurity FromCertificates(string certificateFile, string keyFile, string authorityFile)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(certificateFile);
        ArgumentException.ThrowIfNullOrWhiteSpace(keyFile);
        ArgumentException.ThrowIfNullOrWhiteSpace(authorityFile);
        return new ClusterSecurity(new CertificateSource(
            Path.GetFullPath(certificateFile), Path.GetFullPath(keyFile), Path.GetFullPath(authorityFile)));
    }

    /// <summary>Disables encryption, and lets the node start without a key at any address. Anyone who can reach its
    /// port can then join the cluster, read its messages and call its handlers.</summary>
    /// <returns>The security settings.</returns>
    public static ClusterSecurity InsecurePlainText() => new(new PlainTextSource());

    /// <summary>Creates a random cluster key. Keep the key secret, like a password.</summary>
    /// <returns>The prefix <c>ngkey1_</c>, followed by 48 characters that encode 256 random bits and a
    /// checksum.</returns>
    public static string CreateKey() => ClusterKey.Create();

    /// <summary>Copies the security, so that later changes have no effect on a running node.</summary>
    internal ClusterSecurity Copy(bool allowInsecurePeers) => new(this, allowInsecurePeers);

    /// <summary>Describes where the keys or certificates come from, without revealing any secret.</summary>
    /// <returns>For example <c>key file /run/secrets/nodegroups</c>.</returns>
    public override string ToString() => Source.ToString();
}
