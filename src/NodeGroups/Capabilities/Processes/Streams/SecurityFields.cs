using NodeGroups.Transport;

namespace NodeGroups.Processes;

/// <summary>Writes and reads the security settings (cluster keys, or the paths of key and certificate files) in the
/// <see cref="ChildStart"/> options that a parent sends to a new child node.</summary>
internal static class SecurityFields
{
    private const string Key = "key";
    private const string KeyFile = "key-file";
    private const string Certificate = "certificate";
    private const string CertificateKey = "certificate-key";
    private const string Authority = "authority";
    private const string PeerName = "peer-name";
    private const string PlainText = "plain-text";
    private const string AllowInsecurePeers = "allow-insecure-peers";

    public static void Write(Fields fields, ClusterSecurity? security)
    {
        switch (security?.Source)
        {
            case KeySource source:
                fields.Add(Key, string.Join(',', source.Keys.Select(static key => ClusterKey.Format(key.Secret))));
                break;
            case KeyFileSource source:
                fields.Add(KeyFile, source.Path);
                break;
            case CertificateSource source:
                fields.Add(Certificate, source.Certificate)
                    .Add(CertificateKey, source.Key)
                    .Add(Authority, source.Authority);
                break;
            case PlainTextSource:
                fields.Add(PlainText, "yes");
                break;
        }

        foreach (string name in security?.PeerNames ?? [])
        {
            fields.Add(PeerName, name);
        }

        fields.Add(AllowInsecurePeers, security is { AllowInsecurePeers: true } ? "yes" : null);
    }

    /// <exception cref="FormatException">A key is not valid.</exception>
    public static ClusterSecurity? Read(Fields fields)
    {
        ClusterSecurity? security = null;
        try
        {
            security = fields.Find(Key) is { } key ? ClusterSecurity.FromKey(key)
                : fields.Find(KeyFile) is { } file ? ClusterSecurity.FromKeyFile(file)
                : fields.Find(Certificate) is { } certificate ? ClusterSecurity.FromCertificates(
                    certificate, fields.Get(CertificateKey), fields.Get(Authority))
                : fields.Has(PlainText) ? ClusterSecurity.InsecurePlainText()
                : null;
        }
        catch (ArgumentException exception)
        {
            throw new FormatException(exception.Message, exception);
        }

        if (security is null)
        {
            return null;
        }

        foreach (string name in fields.All(PeerName))
        {
            security.PeerNames.Add(name);
        }

        security.AllowInsecurePeers = fields.Has(AllowInsecurePeers);
        return security;
    }
}
