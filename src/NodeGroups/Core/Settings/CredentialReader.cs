using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;

namespace NodeGroups.Transport;

/// <summary>The content of a node's certificate, private key and authority files, as Latin-1 strings (one character for
/// each byte).</summary>
internal sealed record CertificateContent(string Certificate, string Key, string Authority)
{
    /// <summary>Omits the content, which includes a private key.</summary>
    public override string ToString() => nameof(CertificateContent);
}

/// <summary>Reads cluster key files and certificate files. Callers validate and use the returned content, because a
/// file could change between two reads.</summary>
internal static class CredentialReader
{
    /// <summary>Caches the content of pipes, such as <c>&lt;(vault read ...)</c>, which can be read only once. A node
    /// polls its files, and a CLI command reads them again when it reconnects.</summary>
    private static readonly ConditionalWeakTable<SecuritySource, ConcurrentDictionary<string, string>> s_pipes = [];

    /// <exception cref="IOException">A file cannot be read.</exception>
    public static CertificateContent Read(CertificateSource files)
    {
        ConcurrentDictionary<string, string> pipes = s_pipes.GetOrAdd(files, static _ => []);
        Dictionary<string, string> contents = new[] { files.Certificate, files.Key, files.Authority }
            .Distinct().ToDictionary(static path => path, path => Read(path, pipes));
        return new CertificateContent(contents[files.Certificate], contents[files.Key], contents[files.Authority]);
    }

    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">It is no text.</exception>
    public static string Read(KeyFileSource file)
    {
        string bytes = Read(file.Path, s_pipes.GetOrAdd(file, static _ => []));
        return TextFile.Decode(file.Path, Encoding.Latin1.GetBytes(bytes));
    }

    private static string Read(string path, ConcurrentDictionary<string, string> pipes)
    {
        if (pipes.TryGetValue(path, out string? known))
        {
            return known;
        }

        if (Directory.Exists(path))
        {
            throw new IOException(
                $"{path} is a folder, not a file. Docker creates a folder if the file to mount does not exist.");
        }

        using FileStream file = File.OpenRead(path);
        using StreamReader reader = new(file, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        string content = reader.ReadToEnd();
        if (!file.CanSeek)
        {
            pipes[path] = content;
        }

        return content;
    }
}
