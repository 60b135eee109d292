using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Transport;

/// <summary>Keeps a node's credentials current: reads changed files again, and renews the certificate that it issues to
/// itself. Thread-safe.</summary>
internal sealed class CredentialStore : IDisposable
{
    /// <summary>How many peers are named that were admitted by chance. A few show the problem.</summary>
    private const int ChanceLimit = 8;

    /// <summary>How often files are looked at. Mounted secrets change by a link, which file watchers miss.</summary>
    public static readonly TimeSpan FileInterval = TimeSpan.FromSeconds(30);

    /// <summary>Clocks may be a day wrong.</summary>
    private static readonly TimeSpan s_clockTolerance = TimeSpan.FromDays(1);

    private static readonly TimeSpan s_validity = TimeSpan.FromDays(7);

    /// <summary>How long before the end of the user's own certificate the node warns at most.</summary>
    private static readonly TimeSpan s_endWarning = TimeSpan.FromDays(7);
    private readonly Lock _gate = new();
    private readonly TransportContext _context;
    private readonly ClusterSecurity _security;
    private readonly ILogger _logger;
    private readonly HashSet<(string File, UnixFileMode Mode)> _exposed = [];
    private readonly HashSet<string?> _admittedByChance = [];
    private readonly bool _isMember;
    private Credentials _current;
    private Credentials? _previous;
    private Content _content;
    private long _lookedAt;
    private DateTimeOffset _warnsAgain;
    private int _isReading;
    private bool _hasFailed;

    /// <summary>Reads the keys or certificates and makes the first credentials.</summary>
    /// <param name="context">The node.</param>
    /// <param name="security">Where its keys or certificates are.</param>
    /// <param name="logger">The log.</param>
    /// <param name="isMember">False for a program that only dials. Its certificate may be for clients only, or of an
    /// authority that only the members accept; they tell it at once if they refuse it.</param>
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
            // The runtime looks for certificates there. Containers often run as a user without an account.
            throw new NodeOptionsException(
                "Encryption needs a home folder, but the user of this process has none. Set the environment variable "
                + "HOME to any path.",
                exception);
        }

        _lookedAt = context.TimeProvider.GetTimestamp();
        LogUse();
        WarnOfEnd();
        WarnOfReaders();
        if (security.Source is CertificateSource files && !_current.Accepts(_current.OwnNames))
        {
            TransportLog.OwnNameNotAccepted(logger, files.Certificate, string.Join(", ", _current.PeerNames));
        }
    }

    /// <summary>Gets the time by the node's clock.</summary>
    public DateTimeOffset Now => _context.TimeProvider.GetUtcNow();

    /// <summary>Gets what the node shows and accepts now.</summary>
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

    /// <summary>Gets why peers must refuse the user's own certificate now, with file and date; null if they need
    /// not.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                return OwnCertificateCheck.FindLapse(_current, Now);
            }
        }
    }

    /// <summary>Uses the files again if they have changed and it is time to look.</summary>
    /// <param name="peers">The proofs of the open connections. They are read only if a file has changed.</param>
    public void Refresh(IEnumerable<PeerProof> peers)
    {
        if (_security.Source is not KeySource && _context.TimeProvider.GetElapsedTime(_lookedAt) >= FileInterval)
        {
            ReadAgain(peers);
        }
    }

    /// <summary>Uses the files again if they have changed.</summary>
    /// <remarks>A file on a network may take long to read. Handshakes do not wait for it, and a second look does not
    /// start meanwhile.</remarks>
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

                WarnOfEnd();
            }
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            _hasFailed = true;
            TransportLog.KeysNotRead(_logger, exception.Message);
        }
        finally
        {
            _lookedAt = _context.TimeProvider.GetTimestamp();
            Volatile.Write(ref _isReading, 0);
        }
    }

    /// <summary>Warns once of a peer that shares only a name that says nothing about its cluster.</summary>
    public void WarnOfChance(PeerProof proof)
    {
        if (!proof.SharesNameByChance)
        {
            return;
        }

        lock (_gate)
        {
            if (_admittedByChance.Count < ChanceLimit && _admittedByChance.Add(proof.Identity))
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

    /// <summary>New credentials are used only as a whole: a file that is half written changes nothing.</summary>
    private bool TryReplace(Content content, IReadOnlyList<PeerProof> peers)
    {
        try
        {
            Credentials created = Create(content);
            if (FindBreak(created, peers) is { } problem)
            {
                created.Dispose();
                throw new InvalidDataException(problem);
            }

            _previous?.Dispose(); // Handshakes may still use the current ones.
            _previous = _current;
            _current = created;
            _content = content;
            WarnOfReaders();
            return true;
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            TransportLog.KeysNotRead(_logger, exception.Message);
            return false;
        }
    }

    /// <summary>Returns why the running cluster would refuse credentials that are valid in themselves.</summary>
    private string? FindBreak(Credentials created, IReadOnlyList<PeerProof> peers)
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

    /// <summary>Names the certificate itself, so that the line of a renewal differs from the one before.</summary>
    private string DescribeSource() => _security.Source is CertificateSource
        ? $"{_security} (serial number {_current.Own.TargetCertificate.SerialNumber}, names "
            + $"{Credentials.Quote(string.Join(", ", _current.OwnNames))})"
        : _security.ToString();

    private string DescribeAccepted() =>
        $"{(_current.KeyIds.Count > 0 ? "key ID" : "a certificate from")} {string.Join(" or ", _current.AcceptedKeys)}";

    /// <summary>Warns once a day when the user's own certificate is about to expire. Until then, it should have been
    /// replaced: short-lived ones are so after two thirds of their time.</summary>
    private void WarnOfEnd()
    {
        X509Certificate2 own = _current.Own.TargetCertificate;
        TimeSpan ahead = (own.NotAfter - own.NotBefore) / 4;
        if (_security.Source is CertificateSource files && Now >= _warnsAgain
            && own.NotAfter - Now < (ahead < s_endWarning ? ahead : s_endWarning))
        {
            _warnsAgain = Now.AddDays(1);
            TransportLog.CertificateEnds(_logger, files.Certificate, own.NotAfter.ToUniversalTime());
        }
    }

    /// <summary>Warns of secret files that every user can read, once for each mode of a file.</summary>
    private void WarnOfReaders()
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
            // Peers have the authority. Windows would keep one that is passed here in a store, for good.
            Own = SslStreamCertificateContext.Create(own, additionalCertificates: null, offline: true),
            Authorities = roots,
            KeyIds = [.. authorities.Select(static authority => authority.KeyId)],
            Basis = authorities[0].KeyId,
            IssuedAt = now,
            RenewAfter = now + s_clockTolerance,
        };
    }

    private Credentials FromFiles(CertificateSource files, CertificateContent content)
    {
        List<FiledCertificate> own = CertificateFiles.Parse(files.Certificate, content.Certificate);

        // As with keys, the status reports the first as the one in use.
        List<FiledCertificate> authorities = [.. CertificateFiles.Parse(files.Authority, content.Authority)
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
                Basis = string.Join(',', authorities.Select(static one => one.Certificate.Thumbprint))
                    + $" {CertificateNames.Join(names)}",
                PeerNames = [.. _security.PeerNames],
                OwnNames = names,
            };
            OwnCertificateCheck.ThrowIfUnusable(created, files);
            if (_isMember)
            {
                OwnCertificateCheck.Prove(created, files, Now);
            }

            return created;
        }
        catch
        {
            certificate.Dispose();
            throw;
        }
    }

    /// <summary>What was read from a key file, or from the files of a certificate.</summary>
    private readonly record struct Content(string Keys, CertificateContent? Certificates);
}
