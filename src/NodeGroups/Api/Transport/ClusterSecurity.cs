using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Encryption of a cluster's connections, and authentication of its nodes. Set it at
/// <see cref="NodeOptions.Security"/>, the same on every node.</summary>
/// <remarks>
/// With a key or with certificates, nodes use mutual TLS and refuse all others. Nodes that have the key are equal: each
/// can take any name and call any node. Certificates of your own, one for each node, keep members apart.
/// </remarks>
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

    /// <summary>Gets the DNS names or URIs of which another node's certificate must have one. A leading <c>*.</c> matches one
    /// label. Without them, it must <see href="../docs/reference/certificates.md#accepted-names">share a name</see> with this node's
    /// certificate.</summary>
    /// <value>None: the peer must share a name with this node. Only for
    /// <see cref="FromCertificates(string, string, string)"/>.</value>
    public IList<string> PeerNames { get; } = [];

    /// <summary>Gets or sets a value indicating whether nodes without a key are accepted, too. Turn it on only while you
    /// <see href="../docs/security.md#secure-a-running-cluster">secure a running cluster</see>, because an attacker on the
    /// network can force plain text meanwhile.</summary>
    /// <value>False.</value>
    public bool AllowInsecurePeers { get; set; }

    /// <summary>Gets where keys and certificates come from.</summary>
    internal SecuritySource Source { get; }

    /// <summary>Gets or sets the variable or setting that names the keys, for error messages; null if it is the
    /// program.</summary>
    internal string? Place { get; set; }

    /// <summary>Secures a cluster by one key that all its nodes share.</summary>
    /// <param name="key">A key that <see cref="CreateKey"/> made. Of several, separated by commas, the first is this
    /// node's and all are accepted, so that a key can be replaced while the cluster runs.</param>
    /// <returns>The security.</returns>
    /// <exception cref="ArgumentException">The key is not valid. The message never quotes it.</exception>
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

    /// <summary>Secures a cluster by the keys in a file, one a line. The node reads the file again when it changes:
    /// replacing a key takes no restart.</summary>
    /// <param name="path">The file. What follows a <c>#</c> is a comment.</param>
    /// <returns>The security. The file is read when the node starts.</returns>
    /// <exception cref="ArgumentException">The path is empty, or it is a key. The message never quotes it.</exception>
    public static ClusterSecurity FromKeyFile(string path)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        if (ClusterKey.IsIn(path))
        {
            // Logs and errors show paths.
            throw new ArgumentException(
                "The value is a cluster key, not the path of a key file.", nameof(path));
        }

        return new ClusterSecurity(new KeyFileSource(Path.GetFullPath(path)));
    }

    /// <summary>Secures a cluster by certificates of your own, in PEM files. The node reads them again when they
    /// change.</summary>
    /// <param name="certificateFile">This node's certificate, followed by intermediate ones if there are any. It must
    /// allow both server and client authentication.</param>
    /// <param name="keyFile">The certificate's private key, without a password.</param>
    /// <param name="authorityFile">The certificates of the authorities that peers' certificates must come from.</param>
    /// <returns>The security. The files are read when the node starts.</returns>
    public static ClusterSecurity FromCertificates(string certificateFile, string keyFile, string authorityFile)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(certificateFile);
        ArgumentException.ThrowIfNullOrWhiteSpace(keyFile);
        ArgumentException.ThrowIfNullOrWhiteSpace(authorityFile);
        return new ClusterSecurity(new CertificateSource(
            Path.GetFullPath(certificateFile), Path.GetFullPath(keyFile), Path.GetFullPath(authorityFile)));
    }

    /// <summary>Turns encryption off: everyone who reaches a node's port can join the cluster, read its messages
    /// and call its handlers. The node does not warn of it.</summary>
    /// <returns>The security.</returns>
    public static ClusterSecurity InsecurePlainText() => new(new PlainTextSource());

    /// <summary>Makes a new cluster key. Keep it as you keep a password.</summary>
    /// <returns><c>ngkey1_</c> and 48 characters: 256 random bits and a checksum.</returns>
    public static string CreateKey() => ClusterKey.Create();

    /// <summary>Copies the security, so that later changes have no effect on a running node.</summary>
    internal ClusterSecurity Copy(bool allowInsecurePeers) => new(this, allowInsecurePeers);

    /// <summary>Describes where the secrets come from, without them.</summary>
    /// <returns>For example <c>key file /run/secrets/nodegroups</c>.</returns>
    public override string ToString() => Source.ToString();
}
