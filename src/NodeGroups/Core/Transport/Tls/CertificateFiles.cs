using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NodeGroups.Transport;

/// <summary>A certificate with the file and line from which it was read, for error messages.</summary>
internal sealed record LocatedCertificate(X509Certificate2 Certificate, string Location);

/// <summary>Reads certificates from PEM files. On Windows, it also puts private keys into the system's key store, where
/// TLS needs them.</summary>
internal static class CertificateFiles
{
    /// <summary>Returns all certificates of a file.</summary>
    /// <param name="path">The file, for messages.</param>
    /// <param name="bytes">Its content, one character for each byte.</param>
    /// <exception cref="InvalidDataException">The file has none, or one that cannot be read.</exception>
    public static List<LocatedCertificate> Parse(string path, string bytes)
    {
        List<PemBlock> blocks = PemFile.Parse(path, bytes);
        List<LocatedCertificate> certificates = [.. blocks.Where(static block => !PrivateKeyFile.IsKey(block))
            .Select(static block => new LocatedCertificate(Load(block), block.Location))];
        if (certificates.Count > 0)
        {
            return certificates;
        }

        string instead = blocks.Count > 0 ? " It contains a private key, so check whether two settings are swapped."
            : bytes.Contains("CERTIFICATE REQUEST", StringComparison.Ordinal)
                ? " It contains only a certificate request."
            : string.IsNullOrWhiteSpace(bytes) ? " The file is empty."
            : string.Empty;
        throw new InvalidDataException($"{path} contains no certificate in PEM format.{instead}");
    }

    /// <summary>Returns a certificate whose private key TLS can use. On Windows, TLS cannot use a key that exists only
    /// in memory.</summary>
    /// <exception cref="InvalidDataException">Windows cannot store the key.</exception>
    public static X509Certificate2 MakeUsable(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows())
        {
            return certificate;
        }

        using (certificate)
        {
            byte[] archive = certificate.Export(X509ContentType.Pkcs12);
            return StoreKey(place => X509CertificateLoader.LoadPkcs12(archive, password: null, place));
        }
    }

    /// <summary>Stores a key in the user's profile, or in the machine's key store if the process has no
    /// profile.</summary>
    /// <exception cref="InvalidDataException">Neither is possible.</exception>
    public static X509Certificate2 StoreKey(Func<X509KeyStorageFlags, X509Certificate2> load)
    {
        try
        {
            return load(X509KeyStorageFlags.DefaultKeySet);
        }
        catch (CryptographicException)
        {
            try
            {
                return load(X509KeyStorageFlags.MachineKeySet);
            }
            catch (CryptographicException exception)
            {
                throw new InvalidDataException(
                    "Windows could not store the private key for either the current user or the machine. Give the "
                    + "process a user profile. In IIS, enable Load User Profile for the application pool. In App "
                    + $"Service, set WEBSITE_LOAD_USER_PROFILE=1. {exception.Message}",
                    exception);
            }
        }
    }

    private static X509Certificate2 Load(PemBlock block)
    {
        // A TRUSTED CERTIFICATE block may mark its certificate as distrusted, so its extra data cannot be ignored.
        string? converter = block.Label switch
        {
            "TRUSTED CERTIFICATE" => "openssl x509",
            "PKCS7" => "openssl pkcs7 -print_certs",
            _ => null,
        };
        if (converter is not null)
        {
            throw new InvalidDataException(
                $"{block.Location}: the format BEGIN {block.Label} is not supported. Convert the file with: {converter} "
                + "-in FILE.");
        }

        byte[] data = block.Decode();
        string damaged = $"{block.Location}: the certificate cannot be read, because it is incomplete or corrupt.";
        try
        {
            X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(data);
            return certificate.RawDataMemory.Length == data.Length
                ? certificate
                : throw new InvalidDataException(damaged);
        }
        catch (CryptographicException exception)
        {
            throw new InvalidDataException(damaged, exception);
        }
    }
}
