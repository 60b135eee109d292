using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Transport;

/// <summary>Keeps a node's TLS credentials current. It reloads changed key and certificate files, and renews the
/// certificate that the node issues to itself from a cluster key. Thread-safe.</summary>
internal sealed class CredentialStore : IDisposable
{
    /// <summary>The maximum number of peers for which <see cref="WarnOfGenericName"/> logs a warning.</summary>
    private const int GenericNameWarningLimit = 8;

    /// <summary>How often the files are polled. File watchers miss changes of mounted secrets, which swap a symbolic
    /// link.</summary>
    public static readonly TimeSpan FileInterval = TimeSpan.FromSeconds(30);

    /// <summary>The tolerated clock skew between nodes.</summary>
    private static readonly TimeSpan s_clockTolerance = TimeSpan.FromDays(1);

    private static readonly TimeSpan s_validity = TimeSpan.FromDays(7);

    /// <summary>The longest time before the expiry of a user-supplied certificate at which the node warns.</summary>
    private static readonly TimeSpan s_expiryWarningDuration = TimeSpan.FromDays(7);
    private readonly Lock _gate = new();
    private readonly TransportContext _context;
    private readonly ClusterSecurity _security;
    private readonly ILogger _logger;
    private readonly HashSet<(string File, UnixFileMode Mode)> _exposed = [];
    private readonly HashSet<string?> _admittedByGenericName = [];
    private readonly bool _isMember;
    private Credentials _current;
    private Credentials? _previous;
    private Content _content;
    private long _polledAt;
    private DateTimeOffset _warnsAgain;
    private int _isReading;
    private bool _hasFailed;

    /// <summary>Reads the keys or certificates and creates the first credentials.</summary>
    /// <param name="context">The node.</param>
    /// <param name="security">Where its keys or certificates are.</param>
    /// <param name="logger">The log.</param>
    /// <param name="isMember">False for a program that only dials. Its certificate may be client-only, or come from an
    /// authority that only the members trust. A member that refuses it replies with the reason.</param>
    /// <exception cref="NodeOptionsException">A key or certificate is missing or not valid.</exception>
    public CredentialStore(TransportContext context, ClusterSecurity security, ILogger logger, bool isMember = true)
    {
        _isMember = isMember;
        _context = context;
        _security = security;
        _logger = logger;
        try
        {
            _content = ReadFiles();
            _current = Create(_content);
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            string place = security.Place is { } setting ? $"{setting}: " : string.Empty;
            throw new NodeOptionsException(
                $"{place}The keys or certificates cannot be used: {exception.Message}", exception);
        }
        catch (InvalidOperationException exception) when (Environment.GetEnvironmentVariable("HOME") is null or "")
        {
            // The runtime looks for certificates under HOME. Containers often run as a user without an account.
            throw new NodeOptionsException(
                "Encryption needs a home folder, but the user of this process has none. Set the environment variable "
                + "HOME to any path.",
                exception);
        }

        _polledAt = context.TimeProvider.GetTimestamp();
        LogUse();
        WarnOfExpiry();
        WarnOfReadableSecrets();
        if (security.Source is CertificateSource files && !_current.Accepts(_current.OwnNames))
        {
            TransportLog.OwnNameNotAccepted(logger, files.Certificate, string.Join(", ", _current.PeerNames));
        }
    }

    /// <summary>Gets the time by the node's clock.</summary>
    public DateTimeOffset Now => _context.TimeProvider.GetUtcNow();

    /// <summary>Gets the current credentials. A self-issued certificate is renewed first if it is due.</summary>
    public Credentials Current
    {
        get
        {
            lock (_gate)
            {
                if ((Now >= _current.RenewAfter || Now < _current.IssuedAt) && TryReplace(_content, []))
                {
                    LogUse();
                }

                return _current;
            }
        }
    }

    /// <summary>Gets why peers must reject the user-supplied certificate at this time, with file and date; null if it
    /// is valid.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                return OwnCertificateCheck.FindValidityProblem(_current, Now);
            }
        }
    }

    /// <summary>Reloads changed files if the polling interval has passed.</summary>
    /// <param name="peers">The proofs of the open connections. They are read only if a file has changed.</param>
    public void Refresh(IEnumerable<PeerProof> peers)
    {
        if (_security.Source is not KeySource && _context.TimeProvider.GetElapsedTime(_polledAt) >= FileInterval)
        {
            ReadAgain(peers);
        }
    }

    /// <summary>Reloads the files if they have changed.</summary>
    /// <remarks>Reading from a network share may be slow. It does not block handshakes, and only one reload runs at a
    /// time.</remarks>
    public void ReadAgain(IEnumerable<PeerProof> peers)
    {
        if (Interlocked.Exchange(ref _isReading, 1) == 1)
        {
            return;
        }

        try
        {
            Content content = ReadFiles();
            PeerProof[] connected = content == _content ? [] : [.. peers];
            lock (_gate)
            {
                bool isNew = content != _content;
                bool hadFailed = _hasFailed;
                _hasFailed = isNew && !TryReplace(content, connected);
                if (hadFailed && !_hasFailed)
                {
                    TransportLog.KeysRepaired(_logger, _security.ToString(), DescribeAccepted());
                }
                else if (isNew && !_hasFailed)
                {
                    LogUse();
                }

                WarnOfExpiry();
            }
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            _hasFailed = true;
            TransportLog.KeysNotRead(_logger, exception.Message);
        }
        finally
        {
            _polledAt = _context.TimeProvider.GetTimestamp();
            Volatile.Write(ref _isReading, 0);
        }
    }

    /// <summary>Warns once about a peer that was admitted only by a generic name, such as <c>localhost</c>.</summary>
    public void WarnOfGenericName(PeerProof proof)
    {
        if (!proof.SharesOnlyGenericName)
        {
            return;
        }

        lock (_gate)
        {
            if (_admittedByGenericName.Count < GenericNameWarningLimit && _admittedByGenericName.Add(proof.Identity))
            {
                TransportLog.AdmittedByChance(_logger, Credentials.Quote(string.Join(", ", proof.Names)));
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _previous?.Dispose();
            _current.Dispose();
        }
    }

    private static bool IsExpected(Exception exception) => exception is IOException or UnauthorizedAccessException
        or InvalidDataException or FormatException or CryptographicException or ArgumentException
        or NotSupportedException;

    /// <summary>Replaces the credentials only if all new files are valid, so a half-written file changes
    /// nothing.</summary>
    private bool TryReplace(Content content, IReadOnlyList<PeerProof> peers)
    {
        try
        {
            Credentials created = Create(content);
            if (FindIncompatibility(created, peers) is { } problem)
            {
                created.Dispose();
                throw new InvalidDataException(problem);
            }

            _previous?.Dispose(); // Handshakes may still use the current credentials.
            _previous = _current;
            _current = created;
            _content = content;
            WarnOfReadableSecrets();
            return true;
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            TransportLog.KeysNotRead(_logger, exception.Message);
            return false;
        }
    }

    /// <summary>Returns why the running cluster would reject otherwise valid credentials; null if it would accept
    /// them.</summary>
    private string? FindIncompatibility(Credentials created, IReadOnlyList<PeerProof> peers)
    {
        if (_security.Source is CertificateSource)
        {
            return RenewalCheck.FindProblem(_current, created, peers, Now);
        }

        return created.KeyIds.Intersect(_current.KeyIds).Any()
            ? null
            : $"the {_security} contains none of the keys in use, so other nodes would reject this node. Add the new "
                + "key to the file first, and remove the old key later.";
    }

    private void LogUse() => TransportLog.Secured(_logger, DescribeSource(), DescribeAccepted());

    /// <summary>Describes the source with the certificate's serial number, so that the log shows a renewal.</summary>
    private string DescribeSource() => _security.Source is CertificateSource
        ? $"{_security} (serial number {_current.Own.TargetCertificate.SerialNumber}, names "
            + $"{Credentials.Quote(string.Join(", ", _current.OwnNames))})"
        : _security.ToString();

    private string DescribeAccepted() =>
        $"{(_current.KeyIds.Count > 0 ? "key ID" : "a certificate from")} {string.Join(" or ", _current.AcceptedKeys)}";

    /// <summary>Warns daily during the last quarter of a user-supplied certificate's lifetime, but for at most a week.
    /// Short-lived certificates are normally renewed earlier, after two thirds of their lifetime.</summary>
    private void WarnOfExpiry()
    {
        X509Certificate2 own = _current.Own.TargetCertificate;
        TimeSpan ahead = (own.NotAfter - own.NotBefore) / 4;
        if (_security.Source is CertificateSource files && Now >= _warnsAgain
            && own.NotAfter - Now < (ahead < s_expiryWarningDuration ? ahead : s_expiryWarningDuration))
        {
            _warnsAgain = Now.AddDays(1);
            TransportLog.CertificateEnds(_logger, files.Certificate, own.NotAfter.ToUniversalTime());
        }
    }

    /// <summary>Warns about world-readable secret files, once for each file and mode.</summary>
    private void WarnOfReadableSecrets()
    {
        foreach (string file in SecretFiles().Where(File.Exists))
        {
            if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(file) is var mode
                && mode.HasFlag(UnixFileMode.OtherRead) && _exposed.Add((file, mode)))
            {
                TransportLog.SecretReadByAll(_logger, file);
            }
        }
    }

    private IEnumerable<string> SecretFiles() => _security.Source switch
    {
        KeyFileSource file => [file.Path],
        CertificateSource files => [files.Key],
        _ => [],
    };

    private Content ReadFiles() => _security.Source switch
    {
        KeyFileSource file => new Content(CredentialReader.Read(file), null),
        CertificateSource files => new Content(string.Empty, CredentialReader.Read(files)),
        _ => new Content(string.Empty, null),
    };

    private Credentials Create(Content content) => _security.Source switch
    {
        KeySource source => FromKeys(source.Keys),
        KeyFileSource file => FromKeys(ClusterKey.ParseFile(file.Path, content.Keys)),
        CertificateSource files => FromFiles(files, content.Certificates!),
        _ => throw new InvalidOperationException("An unencrypted transport has no credentials."),
    };

    private Credentials FromKeys(IReadOnlyList<ClusterKey> keys)
    {
        KeyAuthority[] authorities = [.. keys.Select(key => new KeyAuthority(key, _context.ClusterId))];
        DateTimeOffset now = Now;
        X509Certificate2 own = authorities[0]
            .Issue(_context.Name, _context.NodeId, now - s_clockTolerance, now + s_validity);
        X509Certificate2Collection roots = [.. authorities.Select(static authority => authority.Certificate)];
        return new Credentials
        {
            // Peers already have the authority. If it were passed here, Windows would store it permanently.
            Own = SslStreamCertificateContext.Create(own, additionalCertificates: null, offline: true),
            Authorities = roots,
            KeyIds = [.. authorities.Select(static authority => authority.KeyId)],
            Fingerprint = authorities[0].KeyId,
            IssuedAt = now,
            RenewAfter = now + s_clockTolerance,
        };
    }

    private Credentials FromFiles(CertificateSource files, CertificateContent content)
    {
        List<LocatedCertificate> own = CertificateFiles.Parse(files.Certificate, content.Certificate);

        // Put this node's own issuer first, because the status reports the first entry as the one in use.
        List<LocatedCertificate> authorities = [.. CertificateFiles.Parse(files.Authority, content.Authority)
            .OrderByDescending(authority => own.Any(one => one.Certificate.Issuer == authority.Certificate.Subject))];
        X509Certificate2 certificate = CertificateFiles.MakeUsable(PrivateKeyFile.Attach(own, files.Key, content.Key));
        try
        {
            if (Credentials.DescribeTime(certificate, Now) is { } problem)
            {
                throw new InvalidDataException($"{files.Certificate} {problem}.");
            }

            IReadOnlyList<string> names = CertificateNames.Read(certificate);
            Credentials created = new()
            {
                Own = SslStreamCertificateContext.Create(
                    certificate, [.. own.Select(static one => one.Certificate)], offline: true),
                Authorities = [.. authorities.Select(static one => one.Certificate)],
                Files = [.. own, .. authorities],
                Fingerprint = string.Join(',', authorities.Select(static one => one.Certificate.Thumbprint))
                    + $" {CertificateNames.Join(names)}",
                PeerNames = [.. _security.PeerNames],
                OwnNames = names,
            };
            OwnCertificateCheck.ThrowIfUnusable(created, files);
            if (_isMember)
            {
                OwnCertificateCheck.ThrowIfPeersWouldReject(created, files, Now);
            }

            return created;
        }
        catch
        {
            certificate.Dispose();
            throw;
        }
    }

    /// <summary>The raw content of a node's key file or certificate files, which is compared to detect
    /// changes.</summary>
    private readonly record struct Content(string Keys, CertificateContent? Certificates);
}
